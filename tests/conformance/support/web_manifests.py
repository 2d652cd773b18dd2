"""The manifests of the manual's page on web applications."""

import re

import yaml

from support.traffic import url
from support.world import HERE

PAGE = HERE.parent.parent / "docs/how-to/serve-a-web-application.md"
PREFIX = "/wiki"


def web_manifest(prefix, port, site_port=None):
    """Returns the page's API for "" or PREFIX. Only the addresses of its backends are replaced."""
    at_root, below_prefix = re.findall(r"```yaml\n(.*?)```", PAGE.read_text(), re.S)
    text = below_prefix.replace("http://site:3000", url(site_port)) if prefix else at_root
    return yaml.safe_load(text.replace("http://wiki:8000", url(port)))
