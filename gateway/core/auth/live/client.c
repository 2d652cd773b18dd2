#include "gateway/core/auth/live/client.h"

#include "gateway/core/auth/live/format.h"

enum {
	CLIENT_ID_BYTES = 28,
};

struct serial {
	bool is_key;
	int64_t number; /* an API key's number, or a token's epoch */
};

struct span live_client_id(const char *jti)
{
	const bool is_client = (jti[0] == 'P' || jti[0] == 'S') && jti[1] == '_' &&
			       strcspn(jti, "-.") == CLIENT_ID_BYTES;

	return (struct span){ jti, is_client ? CLIENT_ID_BYTES : 0 };
}

static bool serial_parse(struct span family, struct serial *ret)
{
	struct span text = span_from(family, CLIENT_ID_BYTES + 1);

	*ret = (struct serial){ .is_key = text.n > 0 && text.at[text.n - 1] == 'k' };
	if (ret->is_key)
		text.n--;
	return text.n == 0 || live_number_parse(text, &ret->number);
}

static bool items_revoke(struct span items, const char *jti)
{
	if (!memchr(items.at, '-', items.n))
		return false;
	for (const char *dot = strchr(jti, '.'); dot; dot = strchr(dot + 1, '.')) {
		const struct span prefix = { jti, (size_t)(dot - jti) };

		if (live_words_have(items, "-", live_id_hash(prefix)))
			return true;
	}
	return live_words_have(items, "-", live_id_hash(span_of(jti)));
}

bool live_client_revokes(struct span state, const char *jti)
{
	const struct span family = span_before(span_of(jti), '.');
	struct serial serial;
	int64_t next_key;
	int64_t epoch;

	if (!live_number_parse(live_next_word(&state), &epoch) ||
		!live_number_parse(live_next_word(&state), &next_key) ||
		!serial_parse(family, &serial) || items_revoke(state, jti))
		return true;
	if (!serial.is_key)
		return serial.number < epoch;
	return serial.number < next_key && !live_words_have(state, "+", live_id_hash(family));
}
