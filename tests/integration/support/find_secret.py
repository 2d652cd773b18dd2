#!/usr/bin/env python3
"""find_secret.py SECRET FOLDER: prints the files below FOLDER that contain SECRET, even inside layers of base64, hex and gzip."""

import base64
import re
import sys
import zlib
from pathlib import Path

MAX_LAYERS = 5


def decodings(data: bytes, shortest: int) -> set[bytes]:
    found = set()
    for run in set(re.findall(rb"[A-Za-z0-9+/_-]{%d,}" % shortest, data)):
        # A run may begin with characters that precede the encoded text, such as the n of "\n".
        found |= {decode(run[skip:]) for skip in range(4)}
    for match in re.finditer(b"\x1f\x8b\x08", data):
        try:
            found.add(zlib.decompressobj(wbits=31).decompress(data[match.start() :]))
        except zlib.error:
            continue
    return found


def decode(digits: bytes) -> bytes:
    return base64.b64decode(digits + b"A" * (-len(digits) % 4), b"-_")


def contains(data: bytes, secret: bytes, layers: int = MAX_LAYERS) -> bool:
    if secret in data or secret.hex().encode() in data:
        return True
    return layers > 0 and any(contains(inner, secret, layers - 1) for inner in decodings(data, len(secret)))


if __name__ == "__main__":
    folder = Path(sys.argv[2])
    for path in sorted(folder.rglob("*")):
        if path.is_file() and contains(path.read_bytes(), sys.argv[1].encode()):
            print(path.relative_to(folder))
