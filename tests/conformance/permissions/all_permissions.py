"""Every call of the table. This file runs only on request, and in FULL=soak."""

import pytest

from .model import OPAQUE_KINDS
from .table import table_check


@pytest.mark.story(variants=[(f"{{name}}, with {protocol}", protocol) for protocol in OPAQUE_KINDS])
def all_permissions_agree_with_the_model(world, _, protocol):
    return table_check(world, protocol, lambda *_: True, lambda: True)
