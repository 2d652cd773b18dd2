"""Members of a shared gateway whose documents differ only in their base paths."""

from support import edits
from support.world import openssl

NAMES = ("orders", "twin")


def document(world, name, port=None):
    return edits.document(port or world.backend.port) | {"x-wso2-basePath": f"/{name}"}


def twins_add(pod, conf=None, names=NAMES):
    """Prepares the members of a pod that has not started yet, and returns the pod."""
    for name in names:
        pod.put(name, document(pod.world, name), conf)
    pod.mount()
    return pod


def other_pem(world):
    """Returns the public key for the tokens that the suite's usual issuer has not signed."""
    return openssl("pkey", "-in", world.tokens.other, "-pubout").decode()
