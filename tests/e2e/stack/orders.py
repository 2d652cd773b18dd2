"""A FastAPI service that knows nothing of the gateway. It responds with what it has received."""

import asyncio
import os
from decimal import Decimal

from fastapi import Depends, FastAPI, Query, Request, Response
from fastapi.security import HTTPBearer
from pydantic import BaseModel, Field

app = FastAPI(title="Orders", version=os.environ.get("VERSION", "0.1.0"))
bearer = [Depends(HTTPBearer(auto_error=False))]


class Order(BaseModel):
    item: str
    count: int = Field(gt=0)
    price: Decimal | None = None


@app.get("/status", dependencies=bearer)
def status(request: Request):
    return {"backend": os.environ["NAME"], "headers": dict(request.headers)}


@app.get("/orders", dependencies=bearer)
def list_orders(request: Request, limit: int = Query(1, le=100)):
    return {"headers": dict(request.headers), "orders": [{"item": "tea", "count": 1}] * limit}


@app.post("/orders", operation_id="create_order", dependencies=bearer)
def create_order(order: Order) -> Order:
    return order


@app.get("/orders/export", tags=["internal"], dependencies=bearer)
def export():
    return {"secret": True}


@app.get("/orders/{name:path}", dependencies=bearer)
def get_order(name: str, request: Request):
    return {"name": name, "path": request.scope["raw_path"].decode()}


@app.get("/slow", dependencies=bearer)
async def slow():
    await asyncio.sleep(5)


@app.get("/wrong", response_model=Order, dependencies=bearer)
def wrong():
    return Response('{"item": 1}', media_type="application/json")
