"""Responses whose headers the gateway must not pass on, double or cache as they are."""

import pytest

from support.calls import head_of
from support.routed import PROTOCOLS, serve
from support.traffic import say

ALL = {"path": "/*", "open": True}


@pytest.mark.story
def a_download_that_is_left_to_the_proxy_becomes_502(world, _):
    gateway, edit = serve(world, False)
    for fields in {}, {"responseCache": {"maxSeconds": 60}}:
        edit(ALL, **fields)
        for protocol in PROTOCOLS:
            path = say("", "X-Accel-Redirect:/files/a.pdf", "Content-Disposition:attachment", "Cache-Control:max-age=9")
            status, headers = head_of(gateway, protocol, path)
            assert (status, headers["Content-Disposition"], headers["Cache-Control"]) == (502, None, None)
    for line in gateway.logged("/files/special/say", 4):
        assert "let the backend send the file" in line["detail"], line
    return gateway
