"""A FastAPI application with a login, an upload and a WebSocket."""

from typing import Annotated

from fastapi import Cookie, FastAPI, Form, HTTPException, Request, UploadFile, WebSocket
from fastapi.responses import RedirectResponse

app = FastAPI()


@app.post("/login")
def login(request: Request, user: Annotated[str, Form()], password: Annotated[str, Form()]):
    if password != "wonderland":
        raise HTTPException(403)
    response = RedirectResponse(request.url_for("me"), 303)
    response.set_cookie("user", user)
    return response


@app.get("/me/")
def me(request: Request, user: Annotated[str, Cookie()]):
    return {"user": user, "address": request.client.host}


@app.post("/files/{name:path}")
async def upload(name: str, file: UploadFile):
    return {"name": name, "size": len(await file.read())}


@app.websocket("/echo")
async def echo(socket: WebSocket, user: Annotated[str, Cookie()]):
    await socket.accept()
    await socket.send_text(f"{user}: {await socket.receive_text()}")
    await socket.close()
