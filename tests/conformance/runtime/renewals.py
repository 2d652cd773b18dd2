"""A gateway reports each renewed certificate, because api-svc waits for that before the API is ready."""

import hashlib
import ssl

import pytest

from support.edits import document
from support.pod import Pod, renew
from support.portal import Portal
from support.world import free_port, paused, running, wait


@pytest.mark.story
def a_renewal_stays_confirmed_when_an_old_worker_reads_the_portals_list_late(world, _):
    port = free_port()
    pod = Pod(world, document(world.backend.port), PORTAL_LIVE_URL=f"http://127.0.0.1:{port}/gateway/live")
    gateway = pod.gateway
    certificate, live_list = gateway.folder / "tls/tls.crt", gateway.folder / "run/live"

    def is_confirmed():
        return (
            pod.report().get("files", {}).get(str(certificate))
            == hashlib.sha256(certificate.read_bytes()).hexdigest()[:16]
        )

    renew(certificate.parent, "first")
    with running(Portal(port)) as portal:
        old = gateway.start().workers()
        wait("the first certificate", is_confirmed)
        gateway.wait_until_idle()
        with paused(int(max(old, key=int))):
            portal.lines = ["revoked"]
            second = renew(certificate.parent, "second")
            wait("the portal's new list", lambda: "revoked" in live_list.read_text())
            wait("the second certificate", is_confirmed)
        wait("the end of the old workers", lambda: not old & gateway.workers())
        assert is_confirmed()
        assert ssl.get_server_certificate((gateway.address, gateway.https)).split() == second
    return gateway
