"""OpenAI's SDK with the manual's errorBody. Needs deploy/local/counterparts.sh llm."""

import re
import subprocess

import pytest

from support.traffic import ANY, serve, url
from support.world import HERE, PATIENCE

ROOT = HERE.parent.parent
CLIENT = """
import sys, openai
try:
    openai.OpenAI(base_url=sys.argv[1], api_key="a.b.c").models.list()
except openai.AuthenticationError as error:
    print(error.code, error)
"""


@pytest.mark.story
def openais_sdk_prints_the_text_only_with_the_template(world, _):
    def printed(**fields):
        gateway = serve(world, ANY, api=fields)
        return subprocess.check_output(
            [ROOT / "build/tools/llm/bin/python", "-c", CLIENT, url(gateway.http) + "/a"], text=True, timeout=PATIENCE
        )

    template = re.search(r"errorBody: '(.*)'", (ROOT / "docs/reference/errors.md").read_text())[1]
    assert re.match("900901 .*Invalid Credentials", printed(errorBody=template))
    assert "Invalid Credentials" not in printed(errors="problem")
