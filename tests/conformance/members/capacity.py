"""A shared gateway has room for many members, and refuses those that do not fit."""

# full (wide): it compiles hundreds of members
import hashlib
import json

import pytest

from support import streams
from support.edits import OPEN, marked
from support.pod import jwt
from support.shared import SharedPod, api, statuses, unlimited
from support.traffic import url
from support.world import Load, running, wait

without_sanitizers = pytest.mark.skipif("is_sanitized", reason="sanitizers take more memory than a pod has")


def large(base_path, n_operations, *port):
    return api(
        base_path,
        *port,
        paths={"/stream": {"get": OPEN}} | {f"/things/{n}/parts/{{id}}": {"get": OPEN} for n in range(n_operations)},
    )


@without_sanitizers
@pytest.mark.story
def sixty_members_take_little_memory_and_250_fit_the_default_limit(world, _):
    pod = SharedPod(world)

    def offer(numbers):
        revisions = {
            f"m{n}": pod.put(f"m{n}", api("/any"), unlimited(basePath=f"/m{n}/v1"), is_candidate=True) for n in numbers
        }
        pod.mount()
        return revisions

    def all_answer(count):
        return (
            statuses(pod.gateway, *(f"/m{n}/v1/secured" for n in range(count)), token=world.tokens.get(""))
            == [200] * count
        )

    offer(range(60))
    pod.gateway.start()
    assert all_answer(60)
    assert pod.memory_mib() < 17, pod.memory_mib()
    for name, revision in offer(range(60, 250)).items():
        assert not pod.refusal(name, revision), pod.report(name)
    assert all_answer(250)
    return pod.gateway


@pytest.mark.story
def a_full_gateway_refuses_a_new_member_until_another_leaves(world, _):
    pod = SharedPod(world, GATEWAY_MEMORY_MIB="64", GATEWAY_WORKERS="4")
    gateway, refusal = pod.gateway.start(), None
    for name in (f"m{n}" for n in range(20)):
        revision = pod.offer(name, large(f"/{name}", 500))
        if refusal := pod.refusal(name, revision):
            break
        pod.accept(name)
    assert refusal and refusal["reason"] == "SharedGatewayFull" and "memory limit" in refusal["message"], refusal
    pod.add("m0", large("/m0", 1000))
    gateway.stop()
    gateway.start()
    assert [member for member, report in pod.report()["members"].items() if "revision" not in report] == [name]
    pod.delete("m0")
    pod.serves(name, revision)
    return gateway


@pytest.mark.story
def the_replaced_revisions_of_a_member_cost_only_its_own_streams(world, _):
    with running(streams.StreamBackend()) as backend:
        pod = SharedPod(world, GATEWAY_MEMORY_MIB="32", GATEWAY_WORKERS="1")
        pod.add("modest", api("/modest", backend.port))
        gateway, opened = pod.gateway.start(), []
        oldest = streams.WebSocket(gateway, "/modest/stream")
        pod.add("modest", api("/modest", backend.port), {"api": marked("new")})
        for _ in range(12):
            pod.add("restless", large("/restless", 500, backend.port), {"api": {"timeoutSeconds": 3600}})
            opened.append(streams.WebSocket(gateway, "/restless/stream"))
        assert opened[0].socket.recv(1) == b""
        oldest.echo()
        for stream in (oldest, *opened):
            stream.socket.close()
    return gateway


@without_sanitizers
@pytest.mark.story
def a_member_whose_compiler_exceeds_its_memory_is_refused(world, _):
    pod = SharedPod(world, GATEWAY_MEMORY_MIB="48")
    pod.add("small", api("/small"), unlimited())
    gateway = pod.gateway.start()
    with Load(gateway, "/small/open", 1) as load:
        refusal = pod.refusal("huge", pod.offer("huge", large("/huge", 9000)))
    assert refusal and "the compiler needs more than 18 MiB" in refusal["message"], refusal
    assert not load.failures, load.failures[:3]
    return gateway


def small_pod(world):
    """Each worker has 2 MiB for new members, and 2.5 MiB for edits."""
    pod = SharedPod(world, GATEWAY_MEMORY_MIB="64", GATEWAY_WORKERS="8")
    pod.gateway.start()
    return pod


def validating(schemas, prefix="p"):
    """Returns a document with a parameter for each schema, and the settings that validate them."""
    parameters = [{"name": f"{prefix}{n}", "in": "query", "schema": schema} for n, schema in enumerate(schemas)]
    paths = {f"/{n}": {"get": OPEN | {"parameters": parameters[n : n + 50]}} for n in range(0, len(parameters), 50)}
    return api("/a", paths=paths), {"api": {"validation": {"requests": "enforce"}}}


@pytest.mark.story
def earlier_documents_of_a_member_take_no_room(world, _):
    pod = small_pod(world)
    for letter in "abcdefghijkl":
        pod.add("a", *validating([{"type": "integer"}] * 1500, letter * 100))
    return pod.gateway


@pytest.mark.story
def compiled_patterns_count_towards_the_size_of_a_member(world, _):
    pod = small_pod(world)
    pod.add("a", *validating({"type": "string", "maxLength": n} for n in range(300)))
    refusal = pod.refusal(
        "a",
        pod.offer("a", *validating({"type": "string", "pattern": f"^{n}" + "[a-z]+-[0-9]+," * 20} for n in range(300))),
    )
    assert refusal and refusal["reason"] == "SharedGatewayFull", refusal
    return pod.gateway


@pytest.mark.story
def a_refused_edit_takes_no_room_from_other_members(world, _):
    pod = small_pod(world)
    pod.add("a", large("/a", 1300))
    pod.add("b", api("/b"))
    secured = large("/a", 1300)
    secured["paths"] |= api("/a")["paths"]
    revision = pod.offer("a", secured, {"securities": [jwt({"jwksUrl": url(world.refused)})]})
    assert pod.refusal("a", revision)["reason"] == "IssuerKeysUnavailable"
    pod.add("b", api("/b"), {"api": marked("new")})
    return pod.gateway


@without_sanitizers
@pytest.mark.story
def the_garbage_of_hooks_does_not_grow_with_the_number_of_members(world, _):
    pod, names = SharedPod(world, GATEWAY_WORKERS="1"), [f"m{n}" for n in range(40)]
    files = {
        "api.json": json.dumps(api("/any") | {"x-apim-request-hook": "waste.lua"}),
        "waste.lua": 'local s = string.rep("x", 100000)',
    }
    for name in names:
        pod.put(name, files, unlimited(basePath=f"/{name}"))
    pod.mount()
    gateway = pod.gateway.start()
    before = pod.memory_mib()
    assert set(statuses(gateway, *(f"/{name}/open" for name in names))) == {200}
    assert pod.memory_mib() - before < 2, (before, pod.memory_mib())
    return gateway


def consumers(numbers):
    return json.dumps(
        {
            "type": "apikey",
            "consumers": [
                {
                    "name": f"partner-{n}",
                    "scopes": ["read"],
                    "keySha256": [hashlib.sha256(f"key-{n}".encode()).hexdigest()],
                }
                for n in numbers
            ],
        }
    )


@without_sanitizers
@pytest.mark.story
def sixty_members_share_5000_consumers_within_the_default_limit(world, _):
    pod, names = SharedPod(world), [f"m{n}" for n in range(60)]
    for name in names:
        pod.put(
            name,
            api("/any"),
            unlimited(basePath=f"/{name}", security=["partners"])
            | {"securities": [{"name": "partners", "type": "apikey"}]},
        )
    pod.credentials.files["_partners.json"] = consumers(range(5000))
    pod.mount()
    gateway = pod.gateway.start()

    def responses(key):
        return set(statuses(gateway, *(f"/{name}/secured" for name in names), headers={"api_key": key}))

    assert (responses("key-0"), responses("key-5000")) == ({200}, {401})
    pod.credentials.update({"_partners.json": consumers(range(1, 5001)), "_partners.json.version": "2"})
    wait(
        "the new list",
        lambda: all(report.get("credentials") == {"partners.json": "2"} for report in pod.report()["members"].values()),
    )
    assert (responses("key-0"), responses("key-5000")) == ({401}, {200})
    assert pod.memory_mib() < 128 / 4, pod.memory_mib()
    return gateway


@pytest.mark.story
def a_gateway_with_further_workers_refuses_only_edits_that_grow(world, _):
    pod = SharedPod(world, GATEWAY_MEMORY_MIB="64", GATEWAY_WORKERS="4")
    gateway = pod.gateway.start()
    pod.add("a", api("/a"), {"api": marked("old")})
    while pod.report()["gateway"]["memoryPercent"] < 87:
        name = f"m{pod.n_revisions}"
        pod.add(name, large(f"/{name}", 200))
    gateway.stop()
    gateway.environment["GATEWAY_WORKERS"] = "6"
    gateway.start()
    assert pod.report()["gateway"]["memoryPercent"] > 125
    pod.add("a", api("/a"), {"api": marked("new")})
    pod.add("a", api("/a"), {"api": marked("new") | {"sourceRanges": {"allow": ["192.0.2.0/24"]}}})
    assert statuses(gateway, "/a/open") == [403]
    assert pod.refusal("a", pod.offer("a", large("/a", 200)))["reason"] == "SharedGatewayFull"
    return gateway
