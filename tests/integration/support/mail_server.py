"""mail_server.py PORT FOLDER CERTIFICATE KEY: aiosmtpd on loopback. Each mail becomes a line of JSON in FOLDER/mails.

PORT requires STARTTLS and the user "portal" with the password "s&cret". Without a certificate it requires neither.
It refuses recipients that begin with "gone". While FOLDER/stall exists, it accepts a mail's text and does not reply.
It takes 12 seconds for recipients that begin with "slow", and refuses the first mail for "limit" as Gmail does.
"""

import asyncio
import email
import email.policy
import json
import pathlib
import ssl
import sys

from aiosmtpd.smtp import SMTP, AuthResult

FOLDER = pathlib.Path(sys.argv[2])


class Handler:
    async def handle_RCPT(self, _server, _session, envelope, address, _options):
        if address.startswith("limit") and not (FOLDER / "limited").exists():
            (FOLDER / "limited").touch()
            return "550 5.4.5 Daily user sending limit exceeded"
        if address.startswith("gone"):
            return "550 no such user"
        envelope.rcpt_tos.append(address)
        return "250 OK"

    async def handle_DATA(self, _server, session, envelope):
        if (FOLDER / "stall").exists():
            (FOLDER / "stalled").touch()
            while (FOLDER / "stall").exists():
                await asyncio.sleep(0.05)
            return "451 try again"
        message = email.message_from_bytes(envelope.content, policy=email.policy.strict)
        with (FOLDER / "mails").open("a") as mails:
            print(
                json.dumps(
                    {
                        "to": envelope.rcpt_tos,
                        "ehlo": session.host_name,
                        "headers": message.keys(),
                        "subject": message["subject"],
                        "type": message.get_content_type(),
                        "body": message.get_body(("plain",)).get_content().replace("\r\n", "\n"),
                    }
                ),
                file=mails,
            )
        if envelope.rcpt_tos[0].startswith("slow"):
            await asyncio.sleep(12)
        return "250 OK"


def authenticate(_server, _session, _envelope, _mechanism, data):
    return AuthResult(success=(data.login, data.password) == (b"portal", b"s&cret"), handled=False)


async def main():
    options = {}
    if sys.argv[3:]:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(*sys.argv[3:])
        options = {
            "tls_context": context,
            "require_starttls": True,
            "auth_required": True,
            "authenticator": authenticate,
        }
    server = await asyncio.get_running_loop().create_server(
        lambda: SMTP(Handler(), hostname="localhost", **options), "127.0.0.1", int(sys.argv[1])
    )
    (FOLDER / "mails").touch()
    await server.serve_forever()


asyncio.run(main())
