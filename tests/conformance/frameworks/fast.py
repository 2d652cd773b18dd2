"""fast.py PORT TEMPLATE...: FastAPI with its defaults. Each handler names itself and the headers that it reads."""

import sys

import uvicorn
from fastapi import FastAPI, Header, Response

app = FastAPI()


def handler_add(template):
    @app.get(template.replace("*", "{rest:path}"))
    async def handle(x_role: str = Header(""), x_tenant: str = Header("")):
        return Response(headers={"X-Handler": template, "X-Role": x_role, "X-Tenant": x_tenant})


for argument in sys.argv[2:]:
    handler_add(argument)
uvicorn.run(app, host="127.0.0.1", port=int(sys.argv[1]), log_level="error")
