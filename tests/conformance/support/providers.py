"""Reads the table of providers in the reference, so that tests use the Securities that the manual recommends."""

import re
from pathlib import Path

import yaml

PAGE = Path(__file__).resolve().parents[3] / "docs/reference/security.md"


def provider_securities():
    """Returns the spec of each provider's Security by the provider's name. Placeholders such as TENANT are kept."""
    section = PAGE.read_text().split("\n## Providers\n")[1].split("\n## ")[0]
    rows = [line.split("|")[1:4] for line in section.splitlines() if line.startswith("|")][2:]
    return {
        name.strip(): {"type": "JWT", "issuer": issuer.strip(" `")}
        | yaml.safe_load("\n".join(re.findall(r"`([^`]+)`", fields)))
        for name, issuer, fields in rows
    }
