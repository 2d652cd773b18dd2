"""completions.py URL KEY: calls a model with both official SDKs until the budget ends. Prints the server's token counts by request ID."""

import json
import sys

import anthropic
import openai

URL, KEY = sys.argv[1:]
PROMPT = "Count from 1 to 100."
gpt = openai.OpenAI(base_url=f"{URL}/model/v1", api_key=KEY)
claude = anthropic.Anthropic(base_url=f"{URL}/model", auth_token=KEY)


def chat(name, **more):
    return {
        "model": "small",
        "messages": [{"role": "user", "content": PROMPT}],
        "max_tokens": 3,
        "extra_headers": {"X-Request-ID": name},
    } | more


def response(name, **more):
    return gpt.responses.create(
        model="small", input=PROMPT, max_output_tokens=3, extra_headers={"X-Request-ID": name}, **more
    )


def message_tokens(message):
    usage = message.usage
    return (
        usage.input_tokens
        + usage.output_tokens
        + (usage.cache_read_input_tokens or 0)
        + (usage.cache_creation_input_tokens or 0)
    )


def error_of(create, name):
    try:
        create(**chat(name))
    except (openai.APIStatusError, anthropic.APIStatusError) as error:
        return type(error).__name__
    return None


complete = gpt.chat.completions.create
tokens = {
    "chat": complete(**chat("chat")).usage.total_tokens,
    "chat-stream": list(complete(**chat("chat-stream", stream=True, stream_options={"include_usage": True})))[
        -1
    ].usage.total_tokens,
    "response": response("response").usage.total_tokens,
    "response-stream": list(response("response-stream", stream=True))[-1].response.usage.total_tokens,
    "message": message_tokens(claude.messages.create(**chat("message"))),
}
with claude.messages.stream(**chat("message-stream")) as messages:
    tokens["message-stream"] = message_tokens(messages.get_final_message())
list(complete(**chat("only-timings", stream=True)))
tokens["only-timings"] = tokens["chat"]

# The padding makes the estimate exceed the budget.
with complete(
    **chat("aborted", stream=True, max_tokens=400, extra_body={"ignore_eos": True, "padding": " " * 4000})
) as chunks:
    next(chunks)
assert any(error_of(complete, "until-refused") == "RateLimitError" for _ in range(5))
assert error_of(claude.messages.create, "refused") == "RateLimitError"
assert error_of(gpt.with_options(api_key="mistyped").chat.completions.create, "mistyped") == "AuthenticationError"
print(json.dumps(tokens))
