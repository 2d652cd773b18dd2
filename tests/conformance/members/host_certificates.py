"""SNI chooses the certificate of a shared gateway's host, and nothing else."""

import collections
import datetime
import hashlib
import http.client
import socket
import ssl

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, rsa

from support.host_names import HostPod
from support.world import PATIENCE, Load, free_port, wait

VERSIONS = ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3
GATEWAYS = "the gateway's"
Pair = collections.namedtuple("Pair", "certificate key")
Visit = collections.namedtuple("Visit", "name status member is_resumed session")


def pair_make(name, issuer=None, key=None, hosts=()):
    """Without hosts, it is a CA."""
    key = key or ec.generate_private_key(ec.SECP256R1())
    subject, now = x509.Name.from_rfc4514_string(f"CN={name}"), datetime.datetime.now(datetime.UTC)
    day = datetime.timedelta(days=1)
    builder = x509.CertificateBuilder(
        issuer.certificate.subject if issuer else subject, subject, key.public_key(), 1, now - day, now + day
    ).add_extension(x509.BasicConstraints(not hosts, None), True)
    if hosts:
        builder = builder.add_extension(x509.SubjectAlternativeName(list(map(x509.DNSName, hosts))), False)
    return Pair(builder.sign(issuer.key if issuer else key, hashes.SHA256()), key)


def pem(pair):
    return pair.certificate.public_bytes(serialization.Encoding.PEM).decode()


ROOT = pair_make("root")
INTERMEDIATE = pair_make("intermediate", ROOT)


def secret(folder, name, *hosts, key=None):
    """Returns the files of a Secret, whose certificate has this common name."""
    pair = pair_make(name, INTERMEDIATE, key, hosts or ["unused.test"])
    plain = serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
    return {f"{folder}/tls.crt": pem(pair) + pem(INTERMEDIATE), f"{folder}/tls.key": pair.key.private_bytes(*plain)}


def client(version=VERSIONS[1], verifies=False):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.minimum_version = context.maximum_version = version
    context.load_verify_locations(cadata=pem(ROOT))
    if not verifies:
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    return context


def visit(pod, context, sni, host="www.test", session=None):
    plain = socket.create_connection(("127.0.0.1", pod.gateway.https), PATIENCE)
    with context.wrap_socket(plain, server_hostname=sni, session=session) as s:
        certificate = x509.load_der_x509_certificate(s.getpeercert(True))
        s.sendall(f"GET /x HTTP/1.1\r\nHost: {host}\r\n\r\n".encode())
        response = http.client.HTTPResponse(s)
        response.begin()
        response.read()
        is_ours = certificate.issuer == INTERMEDIATE.certificate.subject
        name = certificate.subject.rfc4514_string().removeprefix("CN=") if is_ours else GATEWAYS
        return Visit(name, response.status, response.headers["X-Member"], s.session_reused, s.session)


def start(world, files, *entries, **environment):
    pod = HostPod(world, *entries, **environment)
    pod.certificates.update(files)
    pod.add(*pod.member("site", "/", ["www.test"]))
    pod.add(*pod.member("orders", "/", ["api.test"]))
    pod.gateway.start()
    return pod


def await_report(pod):
    """Waits until all workers have read the mounted certificates."""
    folder = str(pod.certificates.folder)
    expected = {
        f"{folder}/{name}": hashlib.sha256(text.encode()).hexdigest()[:16]
        for name, text in pod.certificates.files.items()
        if name.endswith(".crt") and text
    }

    def is_reported():
        files = pod.report().get("files")
        return files is not None and {path: digest for path, digest in files.items() if folder in path} == expected

    wait("the certificates in the report", is_reported)


@pytest.mark.story(variants=[("{name} beside ECDSA", False), ("{name} beside RSA", True)])
def sni_chooses_the_certificate_but_no_member(world, _, gateway_has_rsa):
    files = secret("www", "www", "www.test", "acme.test") | secret("apps", "apps", "*.apps.test")
    files |= secret("api", "api", "api.test", key=rsa.generate_private_key(65537, 2048))
    own = {}
    if gateway_has_rsa:
        own["GATEWAY_TLS_DIR"] = str(world.folder / "own")
        (world.folder / "own").mkdir()
        for kind in ("crt", "key"):
            (world.folder / f"own/tls.{kind}").write_bytes((world.folder / f"server.{kind}").read_bytes())
    entries = "www.test=www", "acme.test=www>www.test", "api.test=api", "*.apps.test=apps", "plain.test"
    entries += "plain.apps.test", "late.apps.test=late", "broken.apps.test=broken"
    files |= secret("broken", "broken") | {"broken/tls.key": "no key"}
    pod = start(world, files, *entries, **own)
    verified = {"www.test": "www", "WWW.Test": "www", "acme.test": "www", "api.test": "api", "a.apps.test": "apps"}
    verified |= {f"{label}.apps.test": "apps" for label in ("plain", "late", "broken")}
    others = dict.fromkeys([None, "other.test", "a.b.apps.test", "plain.test", "x@y.apps.test"], GATEWAYS)
    for version in VERSIONS:
        for names, verifies in ((verified, True), (others | {"www.test.": "www"}, False)):
            for host, member in (("www.test", "site"), ("api.test", "orders")):
                found = {sni: visit(pod, client(version, verifies), sni, host)[:3] for sni in names}
                assert found == {sni: (name, 200, member) for sni, name in names.items()}, version
    return pod.gateway


@pytest.mark.story
def a_host_keeps_its_last_usable_certificate_until_its_secret_is_gone(world, _):
    pod = start(world, secret("api", "api"), "www.test=www", "api.test=api")
    workers, good = pod.gateway.workers(), secret("www", "good")
    chain = good["www/tls.crt"]

    def expect(name):
        await_report(pod)
        pod.gateway.wait_in_each_worker(name, lambda: visit(pod, client(), "www.test").name == name)
        assert visit(pod, client(), "api.test").name == "api"

    expect(GATEWAYS)
    for broken in (
        {"www/tls.key": secret("www", "other")["www/tls.key"]},
        {"www/tls.key": None},
        {"www/tls.crt": "no certificate"},
        {"www/tls.crt": chain[:-100] + chain[-40:]},
        secret("www", "weak", key=rsa.generate_private_key(65537, 1024)),
        dict.fromkeys(good, ""),
    ):
        for files, name in ((good, "good"), (broken, "good"), (dict.fromkeys(good), GATEWAYS)):
            pod.certificates.update(files)
            # The report shows no keys, so a renewal of the other Secret proves that the files have been read.
            pod.certificates.update(secret("api", "api"))
            expect(name)
    pod.certificates.update(good | {"www/tls.key": "no key"})
    expect(GATEWAYS)
    assert pod.gateway.workers() == workers
    for effect in "keep their last certificate", "have no certificate of their own":
        assert f"www/tls.crt is not used, so its hosts {effect}" in pod.gateway.err_path.read_text()
    return pod.gateway


@pytest.mark.story
def one_of_100_certificates_is_renewed_under_load_without_new_workers(world, _):
    files = {name: text for n in range(99) for name, text in secret(f"s{n}", f"h{n}").items()}
    pod = start(world, files | secret("www", "first"), "www.test=www", *(f"h{n}.test=s{n}" for n in range(99)))
    workers, context = pod.gateway.workers(), client()
    with Load(pod.gateway, "/x", 2, {"Host": "www.test"}) as load:
        for name in ("second", "third"):
            pod.certificates.update(secret("www", name, "www.test"))
            await_report(pod)
            assert {visit(pod, client(verifies=True), "www.test").name for _ in range(4)} == {name}
    assert [visit(pod, context, f"h{n}.test").name for n in range(99)] == [f"h{n}" for n in range(99)]
    assert load.done and not load.failures and pod.gateway.workers() == workers, load.failures
    assert "tls.crt" not in "".join(pod.report("site")["files"])
    return pod.gateway


@pytest.mark.story
def a_session_resumes_only_at_hosts_with_the_same_secret(world, _):
    (world.folder / "key").write_text("ours" * 16)
    files = secret("www", "www") | secret("api", "api")
    entries = "www.test=www", "acme.test=www", "api.test=api", "late.test=late"
    replicas = {"GATEWAY_REPLICAS": "127.0.0.1", "GATEWAY_REPLICAS_ADDRESS": "127.0.0.1"}
    replicas["GATEWAY_REPLICAS_KEY"] = str(world.folder / "key")
    pod, other = (start(world, files, *entries, **replicas, GATEWAY_REPLICAS_PORT=str(free_port())) for _ in range(2))
    names = {"www.test": "www", "acme.test": "www", "api.test": "api", "late.test": GATEWAYS, None: GATEWAYS}

    def resumed_visits(context, first, at):
        session = visit(pod, context, first).session
        visits = {second: visit(at, context, second, session=session) for second in names}
        assert {second: v.name for second, v in visits.items()} == names
        return {second for second, v in visits.items() if v.is_resumed}

    for version, at in ((VERSIONS[0], pod), (VERSIONS[1], pod), (VERSIONS[1], other)):
        for first in names:
            expected = {second for second in names if names[second] == names[first]}
            found = resumed_visits(client(version), first, at)
            if found < expected:  # the key of the tickets changes with the hour
                found = resumed_visits(client(version), first, at)
            assert found == expected, (version, first)
    sessions = [(context, visit(pod, context, "late.test").session) for context in map(client, VERSIONS)]
    pod.certificates.update(secret("late", "late"))
    await_report(pod)
    assert [visit(pod, context, "late.test", session=session).name for context, session in sessions] == ["late"] * 2
    other.gateway.stop()
    return pod.gateway
