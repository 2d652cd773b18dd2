"""client.py URL auto|legacy CREDENTIALS TOOL ARGUMENTS: lists the tools and calls one, with the official SDK. Prints JSON.

CREDENTIALS is {"headers": {…}}, or {"id": …, "secret": …, "issuer": …} of an OAuth client, which signs in where the endpoint's metadata says.
"""

import asyncio
import json
import sys

import httpx2
from mcp import Client
from mcp.client.auth.extensions.client_credentials import ClientCredentialsOAuthProvider
from mcp.client.streamable_http import streamable_http_client


class Storage:
    tokens = client = None

    async def get_tokens(self):
        return self.tokens

    async def set_tokens(self, tokens):
        self.tokens = tokens

    async def get_client_info(self):
        return self.client

    async def set_client_info(self, client):
        self.client = client


async def main(url, mode, credentials, tool, arguments):
    given = json.loads(credentials)
    auth = (
        ClientCredentialsOAuthProvider(url, Storage(), given["id"], given["secret"], issuer=given["issuer"])
        if "id" in given
        else None
    )
    async with (
        httpx2.AsyncClient(headers=given.get("headers"), auth=auth, timeout=30) as http,
        Client(streamable_http_client(url, http_client=http), mode=mode) as client,
    ):
        listed = await client.list_tools()
        result = await client.call_tool(tool, json.loads(arguments))
        print(
            json.dumps(
                {
                    "version": client.protocol_version,
                    "tools": [t.name for t in listed.tools],
                    "isError": bool(result.is_error),
                    "structured": result.structured_content,
                    "text": result.content[0].text,
                }
            )
        )


asyncio.run(main(*sys.argv[1:]))
