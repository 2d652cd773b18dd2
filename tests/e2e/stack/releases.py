"""Three releases of a FastAPI service. The third tries to open an operation, which a fetched document may not."""

import os

from fastapi import FastAPI

release = int(os.environ["RELEASE"])
app = FastAPI(title="Orders", version=f"1.{release}.0")


@app.get("/status")
async def status():
    return {"release": release}


@app.get("/orders/{number}", openapi_extra={"x-wso2-disable-security": True} if release == 3 else None)
async def get_order(number: int):
    return {"number": number}


if release >= 2:

    @app.get("/refunds")
    async def list_refunds():
        return []
