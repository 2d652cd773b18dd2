#include "portal/core/override.h"

#include "lib/base/clock.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/entry.h"

/* ---- comparing values ---- */

/* An unknown state blocks calls. */
static enum lifecycle state_of(const struct json *value)
{
	enum lifecycle state = STATE_BLOCKED;

	(void)lifecycle_parse(json_str(value), &state);
	return state;
}

static const struct json *states_intersect(const struct json *x, const struct json *y)
{
	static const int strictness[STATE_COUNT] = { [STATE_PUBLISHED] = 0,
		[STATE_PROTOTYPED] = 1,
		[STATE_DEPRECATED] = 2,
		[STATE_CREATED] = 3,
		[STATE_BLOCKED] = 4,
		[STATE_RETIRED] = 5 };

	return strictness[state_of(y)] > strictness[state_of(x)] ? y : x;
}

static const struct json *audiences_intersect(
	struct arena *a, const struct json *x, const struct json *y)
{
	struct json *roles = json_array(a);

	if (visibility_of(x) != VISIBLE_TO_ROLES || visibility_of(y) != VISIBLE_TO_ROLES)
		return visibility_of(y) > visibility_of(x) ? y : x;
	json_foreach (role, json_get(x, "roles"))
		if (json_has_str(json_get(y, "roles"), json_str(role)))
			json_add(roles, json_dup(a, role));
	return json_format(a, "{'visibility':'roles','roles':%j}", roles);
}

/* Returns the value under which both apply. It equals x if y is NULL or takes nothing away. */
static const struct json *values_intersect(
	struct arena *a, const char *name, const struct json *x, const struct json *y)
{
	if (!y)
		return x;
	if (str_eq(name, "state"))
		return states_intersect(x, y);
	if (str_eq(name, "audience"))
		return audiences_intersect(a, x, y);
	return str_eq(name, "approval") && json_is_true(y) ? y : x;
}

bool setting_restricts(
	struct arena *a, const char *name, const struct json *value, const struct json *other)
{
	return !json_equal(values_intersect(a, name, other, value), other);
}

static bool setting_controls_access(const char *name)
{
	return str_eq(name, "state") || str_eq(name, "audience") || str_eq(name, "approval");
}

/* ---- reading ---- */

/* A PortalAPI that was recreated or restored has no record of edits, and so ends no override. */
static bool value_is_in_force(const struct entry *e, const struct json *override)
{
	const char *name = json_key(override);
	const struct json *edited = json_get(e->edited, name);

	return json_get(override, "value") &&
	       json_equal(json_get(override, "over"), json_get(e->declared, name)) &&
	       (!edited || json_equal(edited, json_get(override, "edited")));
}

const struct json *override_result(
	struct arena *a, const struct entry *e, const struct json *overrides, const char *name)
{
	const struct json *override = json_get(overrides, name);

	if (override && value_is_in_force(e, override))
		return json_get(override, "value");
	return values_intersect(
		a, name, json_get(e->declared, name), json_get(override, "restriction"));
}

static bool state_hides_page(const struct json *state)
{
	return state && (state_of(state) == STATE_CREATED || state_of(state) == STATE_BLOCKED);
}

static void state_apply(struct arena *a, struct entry *e)
{
	const struct json *override = json_get(e->overrides, "state");

	if (!override)
		return;
	e->state = state_of(override_result(a, e, e->overrides, "state"));
	e->is_page_hidden = !value_is_in_force(e, override) &&
			    (state_hides_page(json_get(e->declared, "state")) ||
				    state_hides_page(json_get(override, "restriction")));
	if (!entry_is_deprecated(e))
		e->deprecated_s = 0;
	else if (e->record && e->record->deprecated_s > 0)
		e->deprecated_s = e->record->deprecated_s;
}

void overrides_apply(struct arena *a, struct entry *e)
{
	const struct json *audience = override_result(a, e, e->overrides, "audience");

	state_apply(a, e);
	e->visibility = visibility_of(audience);
	e->roles = json_texts(a, json_get(audience, "roles"));
	e->approval = json_is_true(override_result(a, e, e->overrides, "approval"));
	e->successor = json_str(override_result(a, e, e->overrides, "successor"));
	if (str_empty(e->successor))
		e->successor = NULL;
	if (!clock_parse(json_str(override_result(a, e, e->overrides, "sunset")), &e->sunset_s))
		e->sunset_s = 0;
}

struct json *overrides_remaining(struct arena *a, const struct entry *e)
{
	struct json *remaining = json_object(a);

	json_foreach (override, e->overrides) {
		const char *name = json_key(override);
		const struct json *restriction = json_get(override, "restriction");
		/* An absent document does not take its sunset and successor from its API. */
		const bool is_unknown = entry_is_absent(e) && !setting_controls_access(name);

		if (is_unknown || value_is_in_force(e, override))
			json_set(a, remaining, name, json_dup(a, override));
		else if (restriction)
			json_set(a, remaining, name,
				json_prune(json_format(a, "{'restriction':%j,'user':%j}",
					restriction, json_get(override, "user"))));
	}
	return remaining;
}

/* ---- changing ---- */

static void override_store(struct arena *a, struct json *overrides, struct override_change c,
	const struct json *restriction)
{
	json_set(a, overrides, c.name,
		json_prune(json_format(a,
			"{'value':%j,'over':%j,'edited':%l,'restriction':%j,'user':%s}", c.value,
			json_get(c.entry->declared, c.name),
			json_get_int(c.entry->edited, c.name, 0), restriction, c.user)));
}

/* Unlike json_equal, this ignores the order of groups. */
static bool values_are_equivalent(
	struct arena *a, const char *name, const struct json *x, const struct json *y)
{
	if (!setting_controls_access(name))
		return json_equal(x, y);
	return !setting_restricts(a, name, x, y) && !setting_restricts(a, name, y, x);
}

void override_set(struct arena *a, struct json *overrides, struct override_change c)
{
	const struct json *declared = json_get(c.entry->declared, c.name);
	const struct json *present = override_result(a, c.entry, overrides, c.name);

	if (values_are_equivalent(a, c.name, c.value, present))
		return;
	if (setting_restricts(a, c.name, c.value, declared) ||
		setting_restricts(a, c.name, c.value, present))
		override_store(a, overrides, c, c.value);
	else if (values_are_equivalent(a, c.name, c.value, declared))
		json_remove(overrides, c.name);
	else
		override_store(a, overrides, c, NULL);
}

void override_restrict(struct arena *a, struct json *overrides, struct override_change c)
{
	const struct json *defaults = json_format(
		a, "{'state':'PUBLISHED','audience':{'visibility':'signedIn'},'approval':false}");
	const struct json *present = override_result(a, c.entry, overrides, c.name);
	const struct json *earlier = json_path(overrides, c.name, "restriction", NULL);
	const struct json *restriction = values_intersect(a, c.name, c.value, earlier);

	/* A default that changes nothing is no decision, and must not bind later manifests. */
	if (!setting_restricts(a, c.name, c.value, present) &&
		!setting_restricts(a, c.name, c.value, json_get(defaults, c.name)))
		return;
	c.value = values_intersect(a, c.name, present, c.value);
	override_store(a, overrides, c, restriction);
}
