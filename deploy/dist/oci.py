#!/usr/bin/env python3
"""oci.py LAYOUT NAME CONTEXT...: adds the image NAME to an OCI layout, as an index with one manifest for each build context.

A context is a folder with a Dockerfile, and is named after its architecture. Our images only copy files to an empty base, so
building them needs no container and no privileges. The result does not depend on the time, or on who owns the files.

The output lists the parts of the image in the order in which a registry accepts them, as lines "NAME KIND DIGEST MEDIATYPE".
"""

import gzip
import hashlib
import io
import json
import shlex
import sys
import tarfile
from pathlib import Path, PurePosixPath
from typing import Any

Json = dict[str, Any]

LAYER = "application/vnd.oci.image.layer.v1.tar+gzip"
CONFIG = "application/vnd.oci.image.config.v1+json"
MANIFEST = "application/vnd.oci.image.manifest.v1+json"
INDEX = "application/vnd.oci.image.index.v1+json"
KINDS = {LAYER: "blob", CONFIG: "blob", MANIFEST: "manifest", INDEX: "index"}
CREATED = "1970-01-01T00:00:00Z"
DEFAULT_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
ROOT = PurePosixPath("/")


def digest_of(content: bytes) -> str:
    return "sha256:" + hashlib.sha256(content).hexdigest()


def encode(document: Json) -> bytes:
    return json.dumps(document, separators=(",", ":")).encode()


class Image:
    """The files and the configuration that the Dockerfile of a build context describes."""

    def __init__(self, context: Path) -> None:
        self.context = context
        self.sources: dict[PurePosixPath, Path | None] = {}  # by their paths in the image; None is a new folder
        self.environment = {"PATH": DEFAULT_PATH}
        self.config: Json = {}
        for line in (context / "Dockerfile").read_text().splitlines():
            if not line or line.startswith("#"):
                continue
            try:
                self.apply(line)
            except ValueError as error:
                sys.exit(f'oci: {context}/Dockerfile has "{line}": {error}')
        self.config["Env"] = [f"{name}={value}" for name, value in self.environment.items()]

    def apply(self, line: str) -> None:
        if "$" in line:
            raise ValueError("variables are not expanded, so write the value itself")
        match shlex.split(line):
            case ["FROM", "scratch"]:
                pass
            case ["COPY", source, target] if target.startswith("/"):
                self.copy(self.context / source, target)
            case ["ENV", *pairs] if all("=" in pair for pair in pairs):
                for pair in pairs:
                    name, value = pair.split("=", 1)
                    self.environment[name] = value
            case ["EXPOSE", *ports] if all(port.isdigit() for port in ports):
                self.config.setdefault("ExposedPorts", {}).update({f"{port}/tcp": {} for port in ports})
            case ["ENTRYPOINT", first, *_] if first.startswith("["):
                self.config["Entrypoint"] = json.loads(line.removeprefix("ENTRYPOINT"))
            case ["STOPSIGNAL", signal]:
                self.config["StopSignal"] = signal
            case ["USER", user]:
                self.config["User"] = user
            case ["WORKDIR", folder] if folder.startswith("/"):
                self.config["WorkingDir"] = folder
                self.sources.setdefault(ROOT / folder, None)
            case _:
                raise ValueError("this instruction is not supported: remove it, or add it to deploy/dist/oci.py")

    def copy(self, source: Path, target: str) -> None:
        if not source.exists():
            raise ValueError(f"{source.name} is missing: add it to the build context")
        if source.is_dir():
            for path in source.rglob("*"):
                self.sources[ROOT / target / path.relative_to(source)] = path
        elif target.endswith("/"):
            self.sources[ROOT / target / source.name] = source.resolve()
        else:
            self.sources[ROOT / target] = source.resolve()

    def layer(self) -> bytes:
        """Returns all files and their parent folders as a sorted tar archive."""
        paths = set(self.sources)
        for path in self.sources:
            paths.update(path.parents)
        content = io.BytesIO()
        with tarfile.open(fileobj=content, mode="w") as archive:
            for path in sorted(paths - {ROOT}):
                archive_add(archive, str(path.relative_to(ROOT)), self.sources.get(path))
        return content.getvalue()


def archive_add(archive: tarfile.TarFile, name: str, source: Path | None) -> None:
    """Adds an entry that belongs to root and has the time 0. Without a source, the entry is a folder."""
    entry = tarfile.TarInfo(name)
    entry.mode = source.lstat().st_mode & 0o1777 if source else 0o755
    content = b""
    if source and source.is_symlink():
        entry.type = tarfile.SYMTYPE
        entry.linkname = str(source.readlink())
    elif source and source.is_file():
        content = source.read_bytes()
        entry.size = len(content)
    else:
        entry.type = tarfile.DIRTYPE
    archive.addfile(entry, io.BytesIO(content))


def blob_write(layout: Path, name: str, media_type: str, content: bytes) -> Json:
    """Stores one part of an image, prints its line, and returns its descriptor."""
    digest = digest_of(content)
    (layout / "blobs" / digest.replace(":", "/")).write_bytes(content)
    print(name, KINDS[media_type], digest, media_type)
    return {"mediaType": media_type, "digest": digest, "size": len(content)}


def manifest_write(layout: Path, name: str, context: Path) -> Json:
    """Stores the image of one architecture, and returns its entry for the index."""
    image = Image(context)
    layer = image.layer()
    platform = {"architecture": context.name, "os": "linux"}
    config = {
        "created": CREATED,
        **platform,
        "config": image.config,
        "rootfs": {"type": "layers", "diff_ids": [digest_of(layer)]},
        "history": [{"created": CREATED, "created_by": "deploy/dist/oci.py"}],
    }
    manifest = {
        "schemaVersion": 2,
        "mediaType": MANIFEST,
        "config": blob_write(layout, name, CONFIG, encode(config)),
        "layers": [blob_write(layout, name, LAYER, gzip.compress(layer, compresslevel=6, mtime=0))],
    }
    return {**blob_write(layout, name, MANIFEST, encode(manifest)), "platform": platform}


def index_encode(manifests: list[Json]) -> bytes:
    return encode({"schemaVersion": 2, "mediaType": INDEX, "manifests": manifests})


def layout_add(layout: Path, name: str, contexts: list[Path]) -> None:
    (layout / "blobs/sha256").mkdir(parents=True, exist_ok=True)
    (layout / "oci-layout").write_bytes(encode({"imageLayoutVersion": "1.0.0"}))
    manifests = [manifest_write(layout, name, context) for context in contexts]
    entry = blob_write(layout, name, INDEX, index_encode(manifests))
    entry["annotations"] = {"org.opencontainers.image.ref.name": name}
    index = layout / "index.json"
    others = json.loads(index.read_bytes())["manifests"] if index.exists() else []
    index.write_bytes(index_encode([*others, entry]))


if __name__ == "__main__":
    if len(sys.argv) < 4:
        sys.exit(__doc__)
    layout_add(Path(sys.argv[1]), sys.argv[2], [Path(context) for context in sys.argv[3:]])
