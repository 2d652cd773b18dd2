"""The cost of calls in the log, the metrics, limits and usage events. A quarter of a script's bytes is 1,000."""

import itertools
import json

import pytest

from support import mcp_tools
from support.bus import Bus
from support.calls import OPEN, bearer, call, head_of
from support.compiled import compile_documents, document
from support.manifest import laptop, resource
from support.pod import jwt
from support.scripted import EVENTS, PROTOCOLS, ScriptedBackend, calling, script
from support.shared import SharedPod
from support.traffic import ANY, CACHED, daily, say
from support.usage import collect, lines, number, publishing
from support.world import CLAIMS, running, wait

LLM = {"format": "llm"}
WORD = 'data: {"choices": [{"delta": {"content": "plum"}}]}\n\n'
USAGE = '{"usage": {"total_tokens": 60}}'
# Responses that end where their base64 begins, and the bytes in their strings up to there.
MEDIA = {
    "image": ('{"data": [{"b64_json": "', 12),
    "responses": ('{"output": [{"type": "image_generation_call", "result": "', 37),
    "audio": ('{"choices": [{"message": {"audio": {"transcript": "a ripe plum", "data": "', 44),
    "openrouter": ('{"choices": [{"message": {"images": [{"image_url": {"url": "', 32),
    "signature": ('{"candidates": [{"content": {"parts": [{"thoughtSignature": "', 38),
    "gemini": ('{"candidates": [{"content": {"parts": [{"text": "plum"}, {"inlineData": {"data": "', 44),
}
DOCUMENT = {"openapi": "3.0.0", "info": {"title": "A", "version": "1"}, "paths": {"/**": {"post": {}}}}
PATHS = """\
paths:
  /**: {get: {}, post: {}}
  /rewritten: {post: {x-apim-response-hook: "--! body 1 kB\\nresponse.body = '{}'"}}
  /withheld: {post: {x-apim-response-hook: "--! body 1 kB\\nerror('no')"}}
"""


def cost_of(gateway, path):
    (line,) = gateway.logged(path)
    return line.get("cost"), line.get("cost_estimated", False)


def spend(gateway, path, headers=None):
    """Makes a call that costs 60 tokens."""
    response = call(gateway, path, headers, "POST", script(USAGE))
    gateway.wait_until_idle()
    return response


def budget(cost, **more):
    return daily(1000, cost={"limit": cost}, **more)


@pytest.mark.story(variants=PROTOCOLS)
def cost_is_reported_or_estimated_and_errors_are_free(world, _, protocol):
    calls = {
        "/a/plain": (script(*USAGE), 60, False),
        "/a/stream": (script(WORD, f"data: {USAGE}\n\n", headers=EVENTS), 60, False),
        "/a/rewritten": (script(USAGE), 60, False),
        "/a/silent": (script(WORD, WORD, headers=EVENTS), 1002, True),
        "/a/broken": (script(WORD, headers=EVENTS, end="broken"), 1001, True),
        "/a/compressed": (script("x", headers={"Content-Encoding": "br"}), 1000, True),
        "/a/background": (script('{"usage": null}'), 1001, True),
        "/a/frames": (
            script(*3 * "\0\0\0\x08plum", headers={"Content-Type": "application/vnd.amazon.eventstream"}),
            1003,
            True,
        ),
        "/a/invoke": (
            script("{}", headers={"X-Amzn-Bedrock-Input-Token-Count": "15", "X-Amzn-Bedrock-Output-Token-Count": "5"}),
            20,
            False,
        ),
        "/a/missing": (script("{}"), None, False),
        "/a/error": (script(USAGE, status=400), None, False),
        "/a/busy": (script('data: {"error": {"message": "busy"}}\n\n', headers=EVENTS), None, False),
        "/a/withheld": (script(USAGE), None, False),
        "/a/down": (script(status=None, end="broken"), None, False),
        "/b/plain": (script(USAGE, headers={"X-Credits": "7"}), 7, False),
        "/b/silent": (script(WORD, headers=EVENTS), 1, True),
        "/b/negative": (script(headers={"X-Credits": "-7"}), None, False),
        "/b/error": (script(status=500, headers={"X-Credits": "7"}), None, False),
    }
    with running(backend := ScriptedBackend()):
        documents = {
            f"{name}.yaml": document(name, f"/{name}", f"x-apim-cost: {cost}\n{OPEN}{PATHS}", f"{backend.url}/{name}")
            for name, cost in (("a", LLM), ("b", {"header": "X-Credits"}))
        }
        gateway = world.gateway(compile_documents(world, documents)).start()
        for path, (request, *_) in calls.items():
            with calling(gateway, protocol, path, request) as body:
                body.read()
        assert {path: cost_of(gateway, path) for path in calls} == {path: row[1:] for path, row in calls.items()}
        assert gateway.metric('gateway_cost_total{api="a",version="v1",source="reported"}') == 200
        assert gateway.metric('gateway_cost_total{api="a",version="v1",source="estimated"}') == 5007
        assert gateway.metric("gateway_cost_missing_total") == 2
        assert [path for path in calls if gateway.logged(path)[0].get("cost_missing")] == ["/a/missing", "/b/negative"]

        with calling(gateway, protocol, "/a/left", script(WORD, WORD, headers=EVENTS, end="stalled")) as body:
            assert body.read(2 * len(WORD)) == 2 * WORD
        last = f'data: {{"type": "response.completed", "response": {USAGE}}}\n\n'
        with calling(gateway, protocol, "/a/served", script(last, headers=EVENTS, end="stalled")) as body:
            assert body.read(len(last)) == last
        assert cost_of(gateway, "/a/served") == (60, False)
        for path in ("/a/early", "/b/early"):
            with calling(gateway, protocol, path, script(status=None, end="stalled")):
                wait("the request at the backend", lambda path=path: path in backend.paths)
        call(gateway, "/a/stored", body=script(USAGE))
        assert [cost_of(gateway, path) for path in ("/a/left", "/a/early", "/b/early", "/a/stored")] == [
            (1002, True),
            (1000, True),
            (1, True),
            (None, False),
        ]
    return gateway


@pytest.mark.story
def a_plan_on_cost_shows_what_remains_in_headers_and_usage(world, _):
    with running(backend := ScriptedBackend(), bus := Bus(world.folder).start()):
        observer = bus.observe("evt.usage.>")
        conf = {"api": {"cost": LLM}, "policies": {"subscriptionPolicies": [{"Default": budget(100)}]}}
        contract = compile_documents(
            world, {"a.yaml": document("A", "/a", ANY, backend.url)}, conf=conf, limitHeaders=True
        )
        gateway = publishing(world, bus, contract=contract).start()
        ann = bearer(world, CLAIMS["iss"], aud=CLAIMS["aud"], sub="ann")
        responses = [spend(gateway, "/a/x", ann), call(gateway, "/a/x", ann, "POST", script(WORD, headers=EVENTS))]
        gateway.logged("/a/x", 2)
        responses.append(spend(gateway, "/a/x", ann))
        assert [(r.status, r.getheader("RateLimit-Limit"), r.getheader("RateLimit-Remaining")) for r in responses] == [
            (200, "1000", "999"),
            (200, "100", "40"),
            (429, "100", "0"),
        ]
        assert int(responses[2].getheader("Retry-After")) > 0
        usage = lines(collect(observer, lambda events: number(events) == 3))
    assert [sum(line.get(key, 0) for line in usage) for key in ("cost", "estimatedCost")] == [60, 1001]
    assert min(line["costQuota"]["remaining"] for line in usage if line["status"] == 200) == 0
    assert min(line["planQuota"]["remaining"] for line in usage if "planQuota" in line) == 998
    return gateway


@pytest.mark.story
def members_and_callers_have_their_own_cost_and_bytes_never_become_cost(world, _):
    def member_add(name, limit):
        pod.add(
            name,
            {"a.yaml": document("A", f"/{name}", ANY, backend.url)},
            {
                "version": 7,
                "api": {"cost": LLM, "rateLimits": ["budget"]},
                "securities": [jwt({"keys": [{"pem": world.tokens.pem}]})],
                "policies": {"resourcePolicies": [{"budget": limit | {"per": {"claim": "sub"}}}]},
            },
        )

    def admitted(name, user):
        headers = bearer(world, CLAIMS["iss"], aud=CLAIMS["aud"], sub=user)
        return [spend(gateway, f"/{name}/x", headers).status for _ in range(5)].index(429)

    with running(backend := ScriptedBackend()):
        pod = SharedPod(world)
        member_add(
            "a", budget(100, overrides=[{"value": "bob", "limit": 1000, "cost": 200}, {"value": "eve", "limit": 9}])
        )
        member_add("b", daily(1000, bandwidth={"dataAmount": "1", "dataUnit": "KB"}))
        gateway = pod.gateway.start()
        assert [admitted("a", user) for user in ("ann", "bob", "eve")] == [2, 4, 2]
        assert admitted("b", "ann") == 1
        member_add("b", budget(100))
        assert admitted("b", "ann") == 2
        member_add("b", budget(150))
        assert admitted("b", "ann") == 1
    return gateway


@pytest.mark.story
def a_tool_call_has_a_cost_and_a_cached_response_has_none(world, _):
    with running(backend := ScriptedBackend()):
        tool = "paths: {/chat: {post: {operationId: chat, x-apim-tool: {enabled: true}, requestBody: {content: {application/json: {schema: {}}}}}}}"
        gateway = world.gateway(
            compile_documents(
                world,
                {
                    "a.yaml": document(
                        "A", "/a", f"x-apim-cost: {LLM}\nx-apim-mcp: {{enabled: true}}\n{OPEN}{tool}", backend.url
                    ),
                    "b.yaml": document("B", "/b", "x-apim-cost: {header: X-Credits}\n" + CACHED + OPEN + ANY),
                },
            )
        ).start()
        assert not mcp_tools.use(gateway, "chat", {"body": json.loads(script(USAGE))}).get("isError")
    assert cost_of(gateway, "/a/chat") == (60, False)
    for n, cost in enumerate((7, None), 1):
        call(gateway, "/b" + say("x", "X-Credits:7", "Cache-Control:max-age=600"))
        assert gateway.logged("/b/files/special/say", n)[-1].get("cost") == cost
    return gateway


@pytest.mark.story(variants=PROTOCOLS)
def a_policy_replaces_and_limits_the_cost_and_cut_images_and_audio_are_capped(world, _, protocol):
    estimates = {
        f"/{name}/{end}": (3000 + text_bytes // 4, True)
        for name, (_, text_bytes) in MEDIA.items()
        for end in ("broken", "stalled")
    }
    tokens = sum(cost for cost, _ in estimates.values()) + 100
    limit = {
        "type": "advance",
        "timeUnit": "day",
        "unitTime": 1,
        "requestCount": {"limit": 1000},
        "cost": {"limit": tokens},
    }
    policy = resource(
        "APIPolicy", "models", {"namespaces": ["*"], "overrides": {"cost": LLM, "rateLimits": ["budget"]}}
    )
    with running(backend := ScriptedBackend()):
        spec = {"cost": {"header": "X-Credits"}, "backends": [{"url": backend.url}]}
        with laptop(
            world, DOCUMENT, spec, [], [policy, resource("RateLimiting", "budget", limit, namespace="wso2-system")]
        ) as gateway:
            for path, estimate in estimates.items():
                name, end = path.split("/")[1:]
                cut = MEDIA[name][0] + 30000 * "A"
                # The script's own run of base64 counts as 4,000 bytes.
                request = script(MEDIA[name][0], 30000 * "A", end=end).ljust(4000 + 30000)
                with calling(gateway, protocol, path, request) as body:
                    body.read(len(cut) if end == "stalled" else None)
                assert cost_of(gateway, path) == estimate, path
            for n, status in enumerate((200, 200, 429), 1):
                assert call(gateway, "/chat", {}, "POST", script(USAGE, headers={"X-Credits": "1"})).status == status
                gateway.logged("/chat", n)


@pytest.mark.story(variants=PROTOCOLS)
def the_cost_of_a_photo_is_capped_however_the_request_is_read(world, _, protocol):
    paths = "paths: {/**: {post: {requestBody: {content: {application/json: {schema: {type: object}}}}}}}"
    ways = {
        "streamed": "",
        "enforced": "x-apim-validation: {requests: enforce}",
        "reported": "x-apim-validation: {requests: report}",
        "hooked": 'x-apim-request-hook: "--! body 256 kB\\nrequest.body = request.body"',
    }
    documents = {
        f"{name}.yaml": document(name, f"/{name}", f"x-apim-cost: {LLM}\n{way}\n{OPEN}{paths}")
        for name, way in ways.items()
    }
    gateway = world.gateway(compile_documents(world, documents), GATEWAY_WORKERS="1").start()
    path, query = say('{"choices": [').split("?")
    prompts = [('{"url":"data:a/b;base64,' + 25000 * "aZ+/" + '"}', 1007), ('{"text":"' + 25000 * "fig " + '"}', 25003)]
    for name in ways:
        for n, ((prompt, cost), framing) in enumerate(itertools.product(prompts, ("", "chunked")), 1):
            assert (
                head_of(
                    gateway, protocol, f"/{name}{path}?{query}", "--json", prompt, "-H", f"Transfer-Encoding: {framing}"
                )[0]
                == 200
            )
            assert gateway.logged(f"/{name}{path}", n)[-1]["cost"] == cost, (name, framing)
    return gateway
