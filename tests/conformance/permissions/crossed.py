"""A sample of the table runs by default, and CASES='all permissions' runs all of it. SEED=n draws another sample."""

import os
import random
import re
from pathlib import Path

import pytest

from .model import COMMON_KINDS, OPAQUE_KINDS
from .table import GUARDS, MODES, table_check

ROOT = Path(__file__).resolve().parents[3]
SHARE_OF_PAIRS = 0.02
SHARE_OF_MEMBER_CALLS = 0.15

# The gateway's refusals for lack of permission that the table does not provoke, with the reason.
NOT_PROVOKED = {
    "SUSPENDED": "a revocation with another message",
    "SUBSCRIPTION_BLOCKED": "a revocation at one document, which test_live_list.c crosses with the credentials",
    "AUTHORIZATION_FAILED": "an outage of the service",
    "LOST_GUARD": "does not depend on credentials",
    "MCP_ORIGIN": "does not depend on credentials",
    "UNMETERED_WEBSOCKET": "a limit on cost and no permission, which ratelimits/plans.py provokes",
}


def guard_reasons():
    """Returns the log's reason for each refusal that denies a permission."""
    rows = re.findall(r"\[REFUSAL_(\w+)\] = \{(.*?)\},\n", (ROOT / "gateway/core/refusal.c").read_text(), re.S)
    assert set(NOT_PROVOKED) <= {name for name, _ in rows}
    return {
        re.search(r'\.reason = "(.*?)"', row)[1]
        for name, row in rows
        if re.search(r"status = 403|RANK_FORBIDDEN|RANK_REVOKED", row) and name not in NOT_PROVOKED
    }


@pytest.mark.story(variants=[(f"{{name}}, with {protocol}", protocol) for protocol in OPAQUE_KINDS])
def a_sample_of_credentials_and_guards_agrees_with_the_model(world, _, protocol):
    draw = random.Random(f"{os.environ.get('SEED', '1')} {protocol}")

    def select(operation, _credentials):
        is_new = protocol == "introspection" or "opaque" in operation.securities
        return (is_new and len(operation.securities) == 1) or draw.random() < SHARE_OF_PAIRS

    gateway = table_check(world, protocol, select, lambda: draw.random() < SHARE_OF_MEMBER_CALLS)
    gateway.stop()
    missing = guard_reasons() - {line.get("reason") for line in gateway.log()}
    assert not missing, f"no call was refused for {missing}: add that guard to permissions/table.py"
    return gateway


@pytest.mark.story
def the_table_has_every_kind_of_credential_and_every_guard(*_):
    constants = set(re.findall(r"^\tCREDENTIAL_(\w+),", (ROOT / "gateway/core/auth/permission.h").read_text(), re.M))
    crossed = {kind.constant for kinds in (COMMON_KINDS, *OPAQUE_KINDS.values()) for kind in kinds}
    assert constants - crossed == {"CERTIFICATE", "SESSION"}, (
        "add the kind to permissions/model.py; only certificates and sessions are modes"
    )
    rows = (ROOT / "compiler/guard/table.c").read_text().split("\n\t{ ")[1:]
    lists = re.compile(r"\.entries|GUARD_IS_SCOPE|GUARD_OF_RATE")
    fields = {re.search(r'\.field = "(\w+)"', row)[1] for row in rows if lists.search(row.partition(" },")[0])}
    named = re.findall(r'^\t\{ "(x-[\w-]+)",.*?\.field = "(\w+)"', (ROOT / "compiler/extension.c").read_text(), re.M)
    settings = {extension for extension, field in named if field in fields}
    used = {name for extensions in (*GUARDS.values(), *MODES.values()) for name in extensions}
    assert settings - used == {"x-apim-headers", "x-apim-rate-limits"}, (
        "add the guard to permissions/table.py if it decides who may call"
    )
