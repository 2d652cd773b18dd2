"""Forwards each event, with its subject and headers, into a stream of the company's NATS (TARGET_URL)."""

import asyncio
import os
import ssl

import nats
from nats.aio.msg import Msg
from nats.js import JetStreamContext
from nats.js.api import ConsumerConfig


async def forward(message: Msg, target: JetStreamContext) -> None:
    headers = {name: value for name, value in (message.headers or {}).items() if not name.startswith("Nats-")}
    headers["Nats-Msg-Id"] = headers["ce-id"]  # the target's stream drops a repetition
    try:
        await target.publish(message.subject, message.data, headers=headers, timeout=2)
    except nats.errors.Error as error:
        print(f"{message.subject} not stored, will retry: {error}", flush=True)
        await message.nak(delay=1)
    else:
        await message.ack()


async def main() -> None:
    env = os.environ
    bus = await nats.connect(
        env["NATS_URL"],
        user=env["NATS_USER"],
        password=env["NATS_PASSWORD"],
        tls=ssl.create_default_context(cadata=env["NATS_CA_PEM"]),
    )
    # With a TLS context, the client refuses a server without TLS before it sends the password.
    needs_tls = "@" in env["TARGET_URL"] or "TARGET_CA_PEM" in env
    tls = ssl.create_default_context(cadata=env.get("TARGET_CA_PEM")) if needs_tls else None
    # Without a buffer, a publish fails while the target is down, and the event waits in the operator's stream.
    company = await nats.connect(env["TARGET_URL"], tls=tls, max_reconnect_attempts=-1, pending_size=0)
    # The durable consumer starts with the oldest stored event. One unacknowledged event at a time keeps the order.
    events = await bus.jetstream().pull_subscribe(
        "evt.>", durable="forward", stream="EVT", config=ConsumerConfig(max_ack_pending=1)
    )
    while True:
        try:
            [message] = await events.fetch(1, timeout=10)
        except TimeoutError:
            await events.consumer_info()  # ends the program if the consumer is gone; its restart creates one
            continue
        await forward(message, company.jetstream())


asyncio.run(main())
