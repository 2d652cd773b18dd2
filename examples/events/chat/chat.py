"""Posts to a chat webhook (WEBHOOK_URL) when the image of an API is ready."""

import asyncio
import json
import os
import ssl
import urllib.request

import nats
from nats.js.api import ConsumerConfig, DeliverPolicy


def post(text: str) -> None:
    body = json.dumps({"text": text}).encode()
    request = urllib.request.Request(os.environ["WEBHOOK_URL"], body, {"Content-Type": "application/json"})
    urllib.request.urlopen(request, timeout=10).close()


async def main() -> None:
    env = os.environ
    bus = await nats.connect(
        env["NATS_URL"],
        user=env["NATS_USER"],
        password=env["NATS_PASSWORD"],
        tls=ssl.create_default_context(cadata=env["NATS_CA_PEM"]),
    )
    # The durable consumer "chat" starts with new events. After a restart it continues behind the last acknowledged one.
    events = await bus.jetstream().pull_subscribe(
        "evt.build.image-ready.>", durable="chat", stream="EVT", config=ConsumerConfig(deliver_policy=DeliverPolicy.NEW)
    )
    print("waiting for images", flush=True)
    while True:
        try:
            [message] = await events.fetch(1, timeout=10)
        except TimeoutError:
            continue
        data = json.loads(message.data)
        post(f"The image of {data['object']['name']} is ready: {data['reference']}")
        await message.ack_sync()


asyncio.run(main())
