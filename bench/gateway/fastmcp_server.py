"""fastmcp_server.py DOCUMENT BACKEND PORT: FastMCP's OpenAPI server, without sessions, credentials or a log."""
import importlib
import json
import pathlib
import sys
from typing import Any

# Only the environment of deploy/local/counterparts.sh has these.
fastmcp: Any = importlib.import_module("fastmcp")
httpx2: Any = importlib.import_module("httpx2")

server = fastmcp.FastMCP.from_openapi(json.loads(pathlib.Path(sys.argv[1]).read_text()), client=httpx2.AsyncClient(base_url=sys.argv[2]))
server.run(transport="http", host="127.0.0.1", port=int(sys.argv[3]), stateless_http=True, json_response=True, show_banner=False, log_level="error",
           uvicorn_config={"access_log": False})
