"""A shared gateway as it runs in a pod, with members and credentials in volumes that change as the kubelet changes them.

pod = SharedPod(world)
pod.add("orders", document, {"api": {...}}, credentials={"users": text})
gateway = pod.gateway.start()
"""

import gzip
import hashlib
import http.client
import json
import re
import shutil
import subprocess
import tempfile
from pathlib import Path

from support.compiled import compile_documents
from support.edits import document, quota
from support.pod import jwt
from support.world import PATIENCE, credentials_of, get, proc_read, wait

NO_DENY_LIST = json.dumps({"type": "jwt"})
CANDIDATE_FILES = {
    "conf": "candidate",
    "revision": "candidate.revision",
    "documents.sha256": "candidate.documents.sha256",
    "environment": "candidate.environment",
}


class Volume:
    """Each update writes all files anew, in the kubelet's order of steps. A file's content is text, bytes, or a Path to link to."""

    def __init__(self, folder):
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir()
        self.folder, self.files, self.linked, self.n_updates = folder, {}, set(), 0
        self.update()

    def update(self, changes=None):
        """None as a content removes the file."""
        self.files = {name: content for name, content in (self.files | (changes or {})).items() if content is not None}
        self.n_updates += 1
        data = self.folder / f"..{self.n_updates}"
        data.mkdir()
        for name, content in self.files.items():
            (data / name).parent.mkdir(exist_ok=True)
            if isinstance(content, Path):
                (data / name).symlink_to(content)
            else:
                (data / name).write_bytes(content.encode() if isinstance(content, str) else content)
        (self.folder / "..data_tmp").symlink_to(data.name)
        (self.folder / "..data_tmp").rename(self.folder / "..data")
        linked = {name.partition("/")[0] for name in self.files}
        for name in linked - self.linked:
            (self.folder / name).symlink_to(f"..data/{name}")
        for name in self.linked - linked:
            (self.folder / name).unlink()
        self.linked = linked
        shutil.rmtree(self.folder / f"..{self.n_updates - 1}", ignore_errors=True)


class SharedPod:
    """`settings` are those of the listeners. The namespace is "online"."""

    def __init__(self, world, settings=None, **environment):
        self.world, self.n_revisions, self.bundles = world, 0, {}
        self.gateway = world.gateway("{}", **{"API_NAMESPACE": "online"} | environment)
        folder = self.gateway.folder
        self.members, self.credentials = Volume(folder / "members"), Volume(self.gateway.credentials)
        if settings:
            Volume(folder / "stage").update({"conf": json.dumps({"settings": settings})})
        self.gateway.environment.update(
            GATEWAY_MEMBERS_DIR=str(self.members.folder), GATEWAY_STAGE_DIR=str(folder / "stage")
        )

    def bundle(self, documents):
        """Takes one document as a dict, or the texts of documents and scripts by their file names."""
        key = json.dumps(documents)
        if key not in self.bundles:
            with tempfile.TemporaryDirectory() as folder:
                for name, text in ({"api.json": key} if "paths" in documents else documents).items():
                    Path(folder, name).write_text(text.replace("@BACKEND@", str(self.world.backend.port)))
                subprocess.run(
                    [self.world.build / "bin/toolkit", "bundle", "--swagger", folder, "--out", folder], check=True
                )
                self.bundles[key] = Path(folder, "documents.jsonl").read_bytes()
        return self.bundles[key]

    def put(self, name, documents, conf=None, credentials=None, environment=None, is_candidate=False):
        """Prepares a revision for the next mount, and returns its name. Securities get the suite's credentials, unless others are given."""
        conf = {"version": 2, "securities": [jwt({"keys": [{"pem": self.world.tokens.pem}]})]} | (conf or {})
        bundle = self.bundle(documents)
        digest = hashlib.sha256(bundle).hexdigest()
        self.n_revisions += 1
        files = {
            "conf": json.dumps(conf),
            "revision": f"{name}-{self.n_revisions}",
            "documents.sha256": digest,
            "environment": json.dumps(environment) if environment else None,
        }
        self.members.files |= {
            f"{name}_{CANDIDATE_FILES[file] if is_candidate else file}": text for file, text in files.items()
        }
        self.members.files[f"{name}_bundle.{digest}"] = gzip.compress(bundle, mtime=0)
        for security in conf["securities"]:
            usual = (
                NO_DENY_LIST
                if security["type"].lower() == "jwt"
                else credentials_of(self.world.folder).get(security["name"])
            )
            self.credentials.files.setdefault(f"{name}_{security['name']}.json", usual)
        self.credentials.files |= {f"{name}_{security}.json": text for security, text in (credentials or {}).items()}
        return files["revision"]

    def mount(self):
        self.credentials.update()
        self.members.update()

    def offer(self, name, *arguments, **options):
        """Mounts a candidate, and returns its name."""
        revision = self.put(name, *arguments, **options, is_candidate=True)
        self.mount()
        return revision

    def accept(self, name):
        files = self.members.files
        self.members.update(
            {f"{name}_{file}": files.pop(f"{name}_{candidate}", None) for file, candidate in CANDIDATE_FILES.items()}
        )

    def add(self, name, *arguments, **options):
        """Adds or changes a member as api-svc does: a running gateway has to serve the candidate before it is accepted."""
        revision = self.offer(name, *arguments, **options)
        if self.gateway.process and self.gateway.process.poll() is None:
            refusal = self.refusal(name, revision)
            assert not refusal, refusal
        self.accept(name)
        return revision

    def delete(self, name):
        for volume in (self.members, self.credentials):
            volume.update({file: None for file in volume.files if file.startswith(f"{name}_")})
        self.serves(name, None)

    def write_credentials(self, name, security, text):
        self.credentials.update({f"{name}_{security}.json": text})

    def report(self, name=None):
        c = http.client.HTTPConnection(self.gateway.address, self.gateway.metrics, timeout=PATIENCE)
        c.request("GET", f"/stage?api={name}" if name else "/stage")
        return json.loads(c.getresponse().read())

    def serves(self, name, revision):
        wait(f"revision {revision} of {name}", lambda: self.report(name).get("revision") == revision)

    def refusal(self, name, revision):
        """Waits until the revision is served or refused. Returns None if it is served."""

        def decided():
            report = self.report(name)
            return revision in (report.get("revision"), report.get("refused", {}).get("revision")) and report

        return wait(f"a decision about {revision}", decided).get("refused")

    def pids(self):
        return [
            self.gateway.process.pid,
            (self.gateway.folder / "run/nginx.pid").read_text().strip(),
            *self.gateway.nginx_children(),
        ]

    def memory_mib(self):
        """Returns the anonymous and shared memory of the launcher and nginx."""
        return (
            sum(
                int(kib)
                for pid in self.pids()
                for kib in re.findall(r"^Pss_(?:Anon|Shmem): +(\d+)", proc_read(pid, "smaps_rollup"), re.M)
            )
            / 1024
        )


def api(base_path, port="@BACKEND@", **root):
    """Returns a document whose backend gets the base path, too. All such documents have the same title and operations."""
    return document(port, urls=[f"http://127.0.0.1:{port}{base_path}"]) | {"x-wso2-basePath": base_path} | root


def unlimited(**fields):
    """Returns settings with these fields of the API, and with a limit that no load reaches in place of the default ones."""
    return {"api": {"rateLimits": ["quota"]} | fields, "policies": quota(10**9)}


# The variants of a story that passes its third argument to serve_either.
DEDICATED_AND_MEMBER = [("{name}", False), ("{name} for a member", True)]


def serve_either(world, is_member, openapi, conf):
    """Serves one document with a dedicated gateway, or as a member of a shared one."""
    environment = {"GATEWAY_WORKERS": "1", "GATEWAY_CLIENT_BUDGET": "0"}
    if not is_member:
        return world.gateway(
            compile_documents(world, {"a.json": json.dumps(openapi)}, conf=conf), **environment
        ).start()
    pod = SharedPod(world, **environment)
    pod.add("a", openapi, conf)
    return pod.gateway.start()


def statuses(gateway, *paths, **options):
    return [get(gateway, path, **options)[0] for path in paths]
