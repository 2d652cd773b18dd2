#include "compiler/compile/issuer.h"

#include "compiler/compile/jwt_issuer.h"
#include "compiler/compile/keymanager.h"
#include "compiler/compile/requirement.h"
#include "compiler/setting/security.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_WEIGHT = 1000 * 1000,
};

/* A set of Securities: sorted by name, each once. */
struct accepted {
	const struct toolkit_security **securities;
	size_t n_securities;
	size_t *numbers; /* of their issuers */
	size_t n;
	size_t *schemes; /* numbers of those that are schemes */
	size_t n_schemes;
	bool has_stand_in; /* see model_name */
	bool is_of_rule;
};

struct issuers {
	struct arena *a;
	const struct toolkit_inputs *in;
	struct reader *whole;
	struct accepted used;	    /* by any operation */
	struct accepted by_default; /* the default Security; empty until needed */
	struct vec sets;	    /* struct accepted *: those that get numbers */
	struct contract_issuer *list;
	size_t n;
	struct contract_scheme *schemes;
	size_t n_schemes;
	const char *tokens_url; /* the key manager's, for /token below it; or NULL */
	const struct contract_scheme *tokens_of;
	size_t weight;	 /* of all requirements: each operation has its own copy */
	struct vec keys; /* struct model_name *: names of API keys, as documents declare them */
};

/* ---- names ---- */

static void insert(struct arena *a, struct accepted *set, const struct toolkit_security *security)
{
	const struct toolkit_security **grown;
	size_t i = 0;

	while (i < set->n_securities && strcmp(set->securities[i]->name, security->name) < 0)
		i++;
	if (i < set->n_securities && str_eq(set->securities[i]->name, security->name))
		return;
	/* Sets are small and made once per `security` list: each growth is a new array. */
	grown = arena_alloc(a, (set->n_securities + 1) * sizeof(const struct toolkit_security *));
	for (size_t k = 0; k < set->n_securities; k++)
		grown[k + (k >= i)] = set->securities[k];
	grown[i] = security;
	set->securities = grown;
	set->n_securities++;
}

static bool is_scheme(const struct toolkit_security *s, enum scheme_type *ret)
{
	static const enum scheme_type types[] = { SCHEME_BASIC, SCHEME_OAUTH, SCHEME_API_KEY };

	for (size_t i = 0; i < ARRAY_LEN(types); i++)
		if (str_eq_nocase(s->type, scheme_type_name(types[i]))) {
			*ret = types[i];
			return true;
		}
	return false;
}

static void accept(
	struct issuers *s, struct reader *r, struct place p, struct accepted *set, const char *name)
{
	const struct toolkit_security *security = security_find(s->in, name);
	enum scheme_type type;

	if (is_scheme(security, &type))
		insert(s->a, set, security);
	else if (!str_eq_nocase(security->type, "jwt"))
		reader_refuse(r, "SecurityNotSupported", p,
			"Security \"%.100s\" is of type %.40s, which is not supported, expected JWT, Oauth, basic or apiKey",
			name, security->type);
	else if (security->n_issuers == 0)
		reader_refuse(r, "SecurityNotUsable", p,
			"Security \"%.100s\" has no trusted issuer; add one to its spec.securityConfig, or name another Security",
			name);
	else
		insert(s->a, set, security);
}

static void accept_default(
	struct issuers *s, struct reader *r, struct place p, struct accepted *set)
{
	const char *name = s->in->settings.default_security;

	if (security_find(s->in, name))
		accept(s, r, p, set, name);
	else
		reader_refuse(r, "SecurityNotFound", p,
			"needs the default Security \"%.100s\", which does not exist", name);
}

/* A key stands at one place for all documents: where one of them says, else in header api_key.
 * A rule takes the place as it finds it, and one of two keys needs that of its scheme. */
static void note_key(
	struct issuers *s, struct reader *r, const struct model_name *n, bool is_of_rule)
{
	vec_foreach (const struct model_name *, have, &s->keys) {
		if (have->security != n->security)
			continue;
		if (have->has_own_place)
			return;
		if (n->has_own_place && !security_key_header_is_invalid(n))
			s->keys.at[have_i] = (void *)(uintptr_t)n;
		else if (!is_of_rule &&
			 (have->in != n->in || !str_eq(have->place_name, n->place_name)))
			reader_refuse(r, "SecurityNotSupported", n->place,
				"another document expects API key \"%.100s\" in another header, query parameter or cookie; make \"in\" and \"name\" the same",
				n->name);
		return;
	}
	if (security_key_header_is_invalid(n))
		reader_refuse(r, "InvalidSecurity", n->place,
			"the gateway cannot read an API key from a header named \"%.100s\"; correct the name in the scheme",
			n->place_name);
	vec_add(s->a, &s->keys, (void *)(uintptr_t)n);
}

/* ---- x-wso2-application-security ---- */

static bool is_of_listed_type(const struct toolkit_security *s, const char *listed)
{
	enum scheme_type type;

	if (!is_scheme(s, &type))
		return str_eq(listed, "oauth2") || str_eq(listed, "jwt");
	return str_eq(listed, type == SCHEME_BASIC     ? "basic_auth"
			      : type == SCHEME_API_KEY ? "api_key"
						       : "oauth2");
}

static bool lists(const struct json *types, const struct toolkit_security *security)
{
	json_foreach (v, types)
		if (is_of_listed_type(security, json_str(v)))
			return true;
	return false;
}

static bool has_listed_type(const struct accepted *set, const char *listed)
{
	for (size_t i = 0; i < set->n_securities; i++)
		if (is_of_listed_type(set->securities[i], listed))
			return true;
	return false;
}

/* The extension says types, `security` says whom: they have to mean the same. */
static void check_types(struct reader *r, struct place p, const struct accepted *set)
{
	struct place ext = place_get(r, p, "x-wso2-application-security");
	struct place types = place_get(r, ext, "security-types");

	if (json_len(types.at) == 0 || set->has_stand_in)
		return;
	json_foreach (v, types.at)
		if (!has_listed_type(set, json_str(v)))
			reader_refuse(r, "SecurityNotUsable", types,
				"lists \"%.40s\", but `security` names no Security of that type; add one, or remove the type",
				json_str(v) ? json_str(v) : json_type_name(v));
	for (size_t i = 0; i < set->n_securities; i++)
		if (!lists(types.at, set->securities[i]))
			reader_refuse(r, "SecurityNotUsable", types,
				"does not list the type of Security \"%.100s\", which `security` names; add that type",
				set->securities[i]->name);
}

/* The operation's extension, or, for an operation without `security` of its own, the root's. */
static void check_operation_types(
	struct issuers *s, struct reader *r, const struct model_operation *op)
{
	const struct accepted *set =
		op->security && op->security->accepted ? op->security->accepted : &s->by_default;

	if (json_get(op->place.at, "x-wso2-application-security"))
		check_types(r, op->place, set);
	else if (!json_get(op->place.at, "security"))
		check_types(r, (struct place){ .path = "", .at = r->root, .around = r->root }, set);
}

static void check_all_types(struct issuers *s, const struct vec *models)
{
	vec_foreach (struct model *, m, models)
		vec_foreach (const struct model_path *, p, &m->paths)
			vec_foreach (const struct model_operation *, op, &p->operations)
				if (model_checks_credentials(op) && !model_securities(m, op))
					check_operation_types(s, &m->reader, op);
}

static void list_use(
	struct issuers *s, struct reader *r, struct model_security *security, bool is_of_rule)
{
	struct accepted *set = arena_alloc(s->a, sizeof(*set));

	requirements_resolve(r, s->in, security);
	set->is_of_rule = is_of_rule;
	set->has_stand_in = security->has_stand_in;
	vec_foreach (const struct model_name *, n, &security->names) {
		if (security_is_key(n->security))
			note_key(s, r, n, is_of_rule);
		if (n->security)
			accept(s, r, n->place, set, n->security->name);
	}
	security->accepted = set;
	vec_add(s->a, &s->sets, set);
}

static void use(struct issuers *s, struct reader *r, const struct model_operation *op)
{
	struct model_security *security = op->security;

	if (model_checks_credentials(op) && security && s->weight <= MAX_WEIGHT) {
		s->weight += security->names.n * (security->names.n + op->scopes->n);
		if (s->weight > MAX_WEIGHT)
			reader_refuse(r, "LimitExceeded", security->place,
				"has too many names and scopes for this many operations; "
				"list only what each operation needs");
	}
	if (!model_checks_credentials(op) || (security && security->accepted))
		return;
	if (!security || security->names.n == 0) {
		const struct place root = { .path = "", .at = r->root };

		accept_default(s, r, security ? security->place : root, &s->by_default);
		return;
	}
	list_use(s, r, security, op->securities != NULL);
}

static bool securities_exist(const struct issuers *s, const struct model_security *list)
{
	const bool has_default = security_find(s->in, s->in->settings.default_security);

	if (!list || list->names.n == 0)
		return has_default;
	vec_foreach (const struct model_name *, n, &list->names)
		if (!security_of_name(s->a, s->in, n) &&
			!(scheme_may_use_default(n) && has_default))
			return false;
	return true;
}

/* An accepted revision may have served this operation as an open one, and so may lack its Security.
 * The other operations must keep working. */
static void closed_operation_check(struct issuers *s, struct model *m, struct model_operation *op)
{
	if (!m->reader.is_accepted_revision || !op->secured || op->contract.claims.n > 0 ||
		securities_exist(s, op->security) || !security_is_disabled(m, op) ||
		!security_is_required(m, op))
		return;
	reader_refuse_edit(&m->reader, "SecurityNotFound", op->place,
		"the gateway refuses its calls",
		"needs credentials although a wider setting opens it, but its Security does not exist; "
		"create that Security, or open the operation with a rule");
	op->secured = op->optional = false;
	operation_refuse(m, op);
}

/* Resolves the operations without a rule's `security` first, because they decide where keys are. */
static void models_use(struct issuers *s, const struct vec *models)
{
	vec_foreach (struct model *, m, models)
		vec_foreach (const struct model_path *, p, &m->paths)
			vec_foreach (struct model_operation *, op, &p->operations) {
				closed_operation_check(s, m, op);
				if (!op->securities)
					use(s, &m->reader, op);
				if (operation_omits_securities(m, op) && !m->securities->accepted)
					list_use(s, &m->reader, m->securities, false);
			}
	vec_foreach (struct model *, m, models)
		vec_foreach (const struct model_path *, p, &m->paths)
			vec_foreach (const struct model_operation *, op, &p->operations)
				if (op->securities)
					use(s, &m->reader, op);
}

/* ---- numbers ---- */

static void put_issuers(struct issuers *s)
{
	size_t n = 0;

	vec_foreach (const struct accepted *, set, &s->sets)
		for (size_t i = 0; i < set->n_securities; i++)
			insert(s->a, &s->used, set->securities[i]);
	for (size_t i = 0; i < s->used.n_securities; i++)
		n += s->used.securities[i]->n_issuers;
	if (n > CONTRACT_MAX_ISSUERS)
		reader_refuse(s->whole, "LimitExceeded", (struct place){ .path = "securities" },
			"%zu issuers, the limit is %d", n, CONTRACT_MAX_ISSUERS);
	s->list = arena_alloc(s->a, (n + 1) * sizeof(*s->list));
	for (size_t i = 0; i < s->used.n_securities; i++)
		for (size_t k = 0; k < s->used.securities[i]->n_issuers; k++)
			jwt_issuer_put(s->whole, s->used.securities[i], k, &s->list[s->n++]);
}

static bool bad_scheme(struct issuers *s, const char *security, const char *code, const char *why)
{
	return reader_refuse(s->whole, code, (struct place){ .path = security }, "%s", why);
}

static bool put_key_manager(
	struct issuers *s, const struct toolkit_security *from, struct contract_scheme *to)
{
	struct key_manager m;
	struct err err;

	if (str_empty(from->endpoint))
		return bad_scheme(s, from->name, "SecurityNotUsable",
			"has no endpoint, expected the URL of the key manager");
	if (from->has_exact_endpoint ? !key_manager_of_exact_url(s->a, from->endpoint, &m, &err)
				     : !key_manager_of(s->a, from->endpoint, &m, &err))
		return bad_scheme(s, from->name, "InvalidEndpoint", err.msg);
	to->key_manager = m.asked;
	to->has_exact_url = from->has_exact_endpoint;
	to->is_soap = m.is_soap;
	to->endpoint = from->endpoint;
	to->proxy_verifies_binding = from->proxy_verifies_binding;
	to->audience = str_empty(from->audience) || m.is_soap ? NULL : from->audience;
	if (m.is_soap && !str_empty(from->audience))
		reader_warn(s->whole, "AudienceNotChecked", (struct place){ .path = from->name },
			"audience has no effect with external: false; remove it");
	s->tokens_url = m.tokens_url;
	s->tokens_of = to;
	return true;
}

/* An opaque token does not say whom to ask about it. */
static void check_one_key_manager(struct issuers *s)
{
	const struct contract_scheme *first = NULL;

	for (size_t i = 0; i < s->n_schemes; i++) {
		const struct contract_scheme *to = &s->schemes[i];

		if (to->type != SCHEME_OAUTH || !to->key_manager.url)
			continue;
		if (first)
			bad_scheme(s, to->security, "SecurityNotSupported",
				arena_printf(s->a,
					"is of type Oauth, and so is %.100s; a gateway supports one key manager, so use only one of them",
					first->security));
		first = to;
	}
}

static void put_key_place(struct issuers *s, struct contract_scheme *to)
{
	struct key_location k = security_key_location(s->a, &(struct model_name){ 0 });

	vec_foreach (const struct model_name *, n, &s->keys)
		if (str_eq(n->security->name, to->security))
			k = security_key_location(s->a, n);
	to->in = k.in;
	to->name = k.name;
	to->cookie = k.cookie;
}

static void put_schemes(struct issuers *s)
{
	s->schemes = arena_alloc(s->a, (s->used.n_securities + 1) * sizeof(*s->schemes));
	for (size_t i = 0; i < s->used.n_securities; i++) {
		struct contract_scheme *to = &s->schemes[s->n_schemes];

		if (!is_scheme(s->used.securities[i], &to->type))
			continue;
		to->security = s->used.securities[i]->name;
		to->has_consumers = security_has_consumers(s->used.securities[i]);
		if (to->type == SCHEME_OAUTH)
			(void)put_key_manager(s, s->used.securities[i], to);
		if (to->type == SCHEME_API_KEY)
			put_key_place(s, to);
		s->n_schemes++;
	}
	check_one_key_manager(s);
	if (s->n_schemes > CONTRACT_MAX_SCHEMES)
		reader_refuse(s->whole, "LimitExceeded", (struct place){ .path = "securities" },
			"%zu Securities of other types than JWT, the limit is %d", s->n_schemes,
			CONTRACT_MAX_SCHEMES);
}

static bool has_security(const struct accepted *set, const char *name)
{
	for (size_t i = 0; i < set->n_securities; i++)
		if (str_eq(set->securities[i]->name, name))
			return true;
	return false;
}

static bool security_is_only_in_rules(const struct issuers *s, const char *name)
{
	vec_foreach (const struct accepted *, set, &s->sets)
		if (!set->is_of_rule && has_security(set, name))
			return false;
	return true;
}

static void put_numbers(struct issuers *s, struct accepted *set)
{
	set->schemes = arena_alloc(s->a, (s->n_schemes + 1) * sizeof(*set->schemes));
	for (size_t i = 0; i < s->n_schemes; i++)
		if (has_security(set, s->schemes[i].security))
			set->schemes[set->n_schemes++] = i;
	set->numbers = arena_alloc(s->a, (s->n + 1) * sizeof(*set->numbers));
	for (size_t i = 0; i < s->n; i++)
		if (has_security(set, s->list[i].security))
			set->numbers[set->n++] = i;
}

struct issuers *issuers_new(struct arena *a, const struct toolkit_inputs *in, struct reader *whole,
	const struct vec *models)
{
	struct issuers *s = arena_alloc(a, sizeof(*s));

	*s = (struct issuers){ .a = a, .in = in, .whole = whole };
	vec_add(a, &s->sets, &s->by_default);
	models_use(s, models);
	if (whole->diagnostics->errors == 0) /* else sets may lack what could not be found */
		check_all_types(s, models);
	put_issuers(s);
	put_schemes(s);
	vec_foreach (struct accepted *, set, &s->sets)
		put_numbers(s, set);
	for (size_t i = 0; i < s->n; i++)
		s->list[i].is_only_in_rules = security_is_only_in_rules(s, s->list[i].security);
	for (size_t i = 0; i < s->n_schemes; i++)
		s->schemes[i].is_only_in_rules =
			security_is_only_in_rules(s, s->schemes[i].security);
	return s;
}

struct contract_issuer *issuers_list(const struct issuers *s, size_t *ret_n)
{
	*ret_n = s->n;
	return s->list;
}

struct contract_scheme *issuers_schemes(const struct issuers *s, size_t *ret_n)
{
	*ret_n = s->n_schemes;
	return s->schemes;
}

bool issuers_key_manager(const struct issuers *s, struct contract_endpoint *ret)
{
	if (!s->tokens_url)
		return false;
	*ret = (struct contract_endpoint){
		.first_url = s->tokens_url, .n_urls = 1, .key_manager = s->tokens_of
	};
	ret->urls = arena_alloc(s->a, sizeof(*ret->urls));
	ret->urls[0] = s->tokens_url;
	return true;
}

bool issuers_name_tiers(const struct issuers *s)
{
	for (size_t i = 0; i < s->n_schemes; i++)
		if (s->schemes[i].is_soap)
			return true;
	return false;
}

/* A gateway that derives the requirements asks no scopes of an API key. So if the default Security
 * has keys, the scopes that they would need in a named Security are written out. */
static void default_key_put(
	const struct issuers *s, const struct model_operation *op, struct contract_operation *ret)
{
	const struct toolkit_security *security = s->by_default.securities[0];

	if (!security_is_key(security) || ret->n_scopes == 0 ||
		!(op->required_scopes || security->has_consumers))
		return;
	ret->requirements = arena_alloc(s->a, sizeof(*ret->requirements));
	ret->requirements[ret->n_requirements++] = (struct contract_requirement){
		.schemes = ret->schemes, .n_schemes = 1, .scopes = { ret->scopes, ret->n_scopes }
	};
}

void issuers_accepted(
	const struct issuers *s, const struct model_operation *op, struct contract_operation *ret)
{
	const struct model_security *security = op->security;
	const struct accepted *set =
		security && security->accepted ? security->accepted : &s->by_default;

	ret->issuers = set->numbers;
	ret->n_issuers = set->n;
	ret->schemes = set->schemes;
	ret->n_schemes = set->n_schemes;
	if (set != &s->by_default)
		requirements_put(s->a, s->list, s->schemes, op, ret);
	else
		default_key_put(s, op, ret);
	for (size_t i = 0; op->required_scopes && i < set->n_schemes; i++)
		if (s->schemes[set->schemes[i]].is_soap)
			ret->has_rule_scopes = ret->n_scopes > 0;
}
