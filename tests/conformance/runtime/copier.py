"""Stories of gateway-copy, with which init containers copy the documents out of a pinned image."""

import os
import subprocess

import pytest


def copy(program, source, target):
    return subprocess.run([program, source, target], capture_output=True, text=True, timeout=30, check=False)


@pytest.mark.story
def the_copier_copies_itself_and_then_the_documents(world, _):
    folder = world.folder / "copied"
    folder.mkdir()
    original, program = world.build / "bin/gateway-copy", folder / "gateway-copy"
    assert copy(original, original, program).returncode == 0
    headers = subprocess.run(["readelf", "-ldW", program], capture_output=True, text=True, check=True).stdout
    assert "INTERP" not in headers and "NEEDED" not in headers, "it would load the pinned image's libraries"
    for content in (os.urandom(3_000_000), b"a restarted pod copies again"):
        (folder / "bundle").write_bytes(content)
        assert copy(program, folder / "bundle", folder / "copy").returncode == 0
        assert (folder / "copy").read_bytes() == content


@pytest.mark.story
def the_copier_accepts_only_a_regular_file_of_bounded_size(world, _):
    folder = world.folder / "not-copied"
    folder.mkdir()
    (folder / "regular").write_text("x")
    (folder / "link").symlink_to("regular")
    (folder / "folder").mkdir()
    (folder / "empty").touch()
    os.mkfifo(folder / "pipe")
    with open(folder / "huge", "wb") as huge:
        huge.truncate(64 * 1024 * 1024 + 1)
    for name in ("missing", "link", "folder", "empty", "pipe", "huge"):
        done = copy(world.build / "bin/gateway-copy", folder / name, folder / "copy")
        assert done.returncode == os.EX_NOINPUT and name in done.stderr, done
        assert not (folder / "copy").exists()
