"""The long run of the generated lists of routes in support/route_lists.py."""

import pytest

from support.partial_documents import partial_documents_run
from support.route_lists import route_lists_run


@pytest.mark.story
def many_routes_agree_with_the_model(world, _):
    route_lists_run(world, 600)


@pytest.mark.story
def many_routes_beside_partial_documents_agree_with_the_model(world, _):
    partial_documents_run(world, 300)
