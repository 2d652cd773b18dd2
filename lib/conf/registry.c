/* Where gateway images go: the form of the first releases (dockerRegistry and Secret docker-secret)
 * and the later one (ConfigMap docker-registry-config), which wins. */
#include "lib/api/finding.h"
#include "lib/api/name.h"
#include "lib/api/object.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/conf/read.h"
#include "lib/json/json.h"
#include "lib/x509/chain.h"

static const struct registry_form {
	const char *name;
	enum registry_type type;
	const char *secret;
	const char *host; /* of a repositoryName without one; NULL: Docker Hub, as for Docker */
} forms[] = {
	{ "DOCKER_HUB", REGISTRY_DOCKER_HUB, "docker-registry-credentials", NULL },
	{ "AMAZON_ECR", REGISTRY_AMAZON_ECR, "aws-credentials", NULL },
	{ "GCR", REGISTRY_GCR, "google-application-credentials", "gcr.io" },
	{ "HTTP", REGISTRY_HTTP, "docker-registry-credentials", NULL },
	{ "HTTPS", REGISTRY_HTTPS, "docker-registry-credentials", NULL },
	{ "QUAY", REGISTRY_QUAY, "docker-registry-credentials", "quay.io" },
};

static char *trimmed(struct arena *a, const char *text)
{
	size_t n;

	text += strspn(text, " \t\r\n");
	n = strlen(text);
	while (n > 0 && strchr(" \t\r\n/", text[n - 1]))
		n--;
	return arena_dupn(a, text, n);
}

/* A place in a registry: lower case, as the registry protocol wants it, and perhaps a port. */
static bool is_repository(const char *text)
{
	const char *path;

	if (!name_is_image(text) || strchr(text, '@') || strstr(text, "//"))
		return false;
	path = strchr(text, '/');
	if (path && strchr(path, ':'))
		return false;
	for (const char *c = path ? path : text; *c; c++)
		if (*c >= 'A' && *c <= 'Z')
			return false;
	return true;
}

/* Docker's rule: without a dot or a port, the first word belongs to the repository. */
static bool has_host(struct arena *a, const char *repository)
{
	const char *word = arena_dupn(a, repository, strcspn(repository, "/"));

	return strpbrk(word, ".:") || str_eq(word, "localhost");
}

/* All names below "localhost" are loopback addresses (RFC 6761), and curl resolves them so. */
static bool is_at_loopback(struct arena *a, const char *repository)
{
	const char *host = arena_dupn(a, repository, strcspn(repository, ":/"));
	const char *dot = strrchr(host, '.');

	return str_eq_nocase(dot ? dot + 1 : host, "localhost") ||
	       (str_starts(host, "127.") && host[strspn(host, "0123456789.")] == '\0');
}

/* The others are no places for the key of a service account. A project can have a dot:
 * "example.com/project". */
static bool is_at_google(struct arena *a, const char *repository)
{
	const char *host = arena_dupn(a, repository, strcspn(repository, "/"));

	return str_eq(host, "gcr.io") || str_ends(host, ".gcr.io") || str_ends(host, ".pkg.dev");
}

/* So that credentials go to the registry that they were made for. */
static const char *with_host(
	struct arena *a, const struct registry_form *form, const char *repository)
{
	bool is_whole =
		form->type == REGISTRY_GCR ? is_at_google(a, repository) : has_host(a, repository);

	if (is_whole || !form->host)
		return repository;
	return arena_printf(a, "%s/%s", form->host, repository);
}

static bool set_repository(struct arena *a, const struct registry_form *form, const char *text,
	const char *path, struct conf_registry *r, struct findings *f)
{
	const char *repository = trimmed(a, text);
	bool insecure = form->type == REGISTRY_HTTP;

	if (str_starts(repository, "http://")) {
		repository += strlen("http://");
		insecure = form->type != REGISTRY_GCR;
	} else if (str_starts(repository, "https://")) {
		repository += strlen("https://");
	}
	if (*repository == '\0')
		return false;
	repository = with_host(a, form, repository);
	if (!is_repository(repository)) {
		finding_add(f, FINDING_INVALID_FIELD, path,
			"\"%.100s\" is not a valid image repository, expected something like registry.example:5000/gateways",
			repository);
		return false;
	}
	if (insecure && !has_host(a, repository)) {
		finding_add(f, FINDING_INVALID_FIELD, path,
			"\"%.100s\" has no host, and Docker Hub requires TLS; put the registry's host in "
			"front, as in registry.example:5000/gateways",
			repository);
		return false;
	}
	if (is_at_loopback(a, repository) && !r->allows_loopback) {
		finding_add(f, FINDING_INVALID_FIELD, path,
			"\"%.100s\" is a loopback address, which in a build pod is the pod itself: use an "
			"address that pods reach, and set registryHostOnNodes for the nodes "
			"(docs/registries.md#a-local-registry)",
			repository);
		return false;
	}
	r->repository = repository;
	r->insecure = insecure;
	return true;
}

static const struct registry_form *form_by_name(const char *name)
{
	for (size_t i = 0; i < ARRAY_LEN(forms); i++)
		if (str_eq_nocase(name, forms[i].name))
			return &forms[i];
	return NULL;
}

void conf_split_names(struct conf_read *r, const char *path, const char *what,
	bool (*is_valid)(const char *name), const char *text, struct vec *ret)
{
	while (*text) {
		size_t n = strcspn(text, ",");
		char *name = trimmed(r->arena, arena_dupn(r->arena, text, n));

		if (is_valid(name))
			vec_add(r->arena, ret, name);
		else if (*name)
			finding_add(r->findings, FINDING_INVALID_FIELD, path,
				"\"%.64s\" is not the name of %s", name, what);
		text += n + (text[n] == ',');
	}
}

static bool read_new_form(struct conf_read *r, struct conf_registry *ret)
{
	const char *repository = conf_text(r, CONF_REGISTRY, "repositoryName");
	const char *type = conf_text(r, CONF_REGISTRY, "registryType");
	const struct registry_form *form = form_by_name(type ? type : "DOCKER_HUB");

	if (!form) {
		finding_add(r->findings, FINDING_INVALID_FIELD,
			"docker-registry-config.registryType",
			"\"%.32s\" is not a registry type, expected DOCKER_HUB, HTTP, HTTPS, QUAY, GCR or AMAZON_ECR",
			type);
		return false;
	}
	if (!repository || !set_repository(r->arena, form, repository,
				   "docker-registry-config.repositoryName", ret, r->findings))
		return false;
	ret->type = form->type;
	if (!ret->secret)
		ret->secret = form->secret;
	return true;
}

static void read_old_form(struct conf_read *r, struct conf_registry *ret)
{
	const char *registry = conf_text(r, CONF_CONTROLLER, "dockerRegistry");

	/* As shipped, the value still has a place for the user to fill in. */
	if (!registry || strchr(registry, '<'))
		return;
	if (!set_repository(r->arena, form_by_name("DOCKER_HUB"), registry,
		    "controller-config.dockerRegistry", ret, r->findings))
		return;
	ret->type = ret->insecure ? REGISTRY_HTTP : REGISTRY_DOCKER_HUB;
	ret->secret_is_userpass = ret->secret == NULL;
	if (!ret->secret)
		ret->secret = CONF_DOCKER_SECRET;
}

/* Installations from before this key have APIs that use images of any repository. */
static void read_images_with_credentials(struct conf_read *r, struct vec *ret)
{
	const char *text = conf_text(r, CONF_CONTROLLER, "imagesWithCredentials");

	if (!text || str_eq(text, "*"))
		vec_add(r->arena, ret, arena_dup(r->arena, "*"));
	else
		conf_split_names(r, "controller-config.imagesWithCredentials", "a repository",
			is_repository, text, ret);
}

static const char *read_ca(struct conf_read *r)
{
	const char *text = conf_text(r, CONF_REGISTRY, "caCertificate");
	struct err err;
	const char *pem = text ? chain_pem(r->arena, text, strlen(text), &err) : NULL;

	if (text && !pem)
		finding_add(r->findings, FINDING_INVALID_FIELD,
			"docker-registry-config.caCertificate", "%s", err.msg);
	return pem;
}

/* Returns whether the text is HOST or HOST:PORT, and would not be taken for a Docker Hub user. */
static bool is_registry_host(struct arena *a, const char *text)
{
	const char *colon = strchr(text, ':');

	if (colon && (!colon[1] || colon[1 + strspn(colon + 1, "0123456789")]))
		return false;
	return name_is_subdomain(arena_dupn(a, text, strcspn(text, ":"))) && has_host(a, text);
}

static void read_host_on_nodes(struct conf_read *r, struct conf_registry *ret)
{
	const char *text = conf_text(r, CONF_CONTROLLER, "registryHostOnNodes");
	struct arena *a = r->arena;
	const char *pod_host;
	const char *node_host;
	size_t n;

	if (!text)
		return;
	n = strcspn(text, "=");
	pod_host = trimmed(a, arena_dupn(a, text, n));
	node_host = text[n] ? trimmed(a, text + n + 1) : "";
	if (!is_registry_host(a, pod_host) || !is_registry_host(a, node_host)) {
		finding_add(r->findings, FINDING_INVALID_FIELD,
			"controller-config.registryHostOnNodes",
			"\"%.100s\" is not a pair of registry hosts: name the host for pods and then the "
			"host for nodes, without scheme or path, as in kind-registry:5000=localhost:5001",
			text);
		return;
	}
	ret->pod_host = pod_host;
	ret->node_host = node_host;
}

void conf_read_registry(struct conf_read *r, struct conf_registry *ret)
{
	const char *pull = conf_text(r, CONF_REGISTRY, "imagePullSecretNames");

	if (pull)
		conf_split_names(r, "docker-registry-config.imagePullSecretNames", "a Secret",
			name_is_subdomain, pull, &ret->pull_secrets);
	ret->ca = read_ca(r);
	read_host_on_nodes(r, ret);
	read_images_with_credentials(r, &ret->images_with_credentials);
	if (!read_new_form(r, ret))
		read_old_form(r, ret);
}

/* ---- names of images ---- */

enum {
	TAG_MAX = 128, /* of the distribution specification */
	INPUT_DIGITS = 12,
	HASH_DIGITS = TAG_DOCUMENTS_DIGITS + INPUT_DIGITS,
};

/* At Amazon without the end that has no room before the hash. */
static char *image_stem(
	struct arena *a, const struct conf_registry *r, struct ref api, const char *tag_base)
{
	if (r->type != REGISTRY_AMAZON_ECR && !r->is_single)
		return arena_printf(a, "%s/%s.%s:%s", r->repository, api.ns, api.name, tag_base);
	return arena_printf(a, "%s:%.*s", r->repository, TAG_MAX - 1 - HASH_DIGITS,
		arena_printf(a, "%s.%s-%s", api.ns, api.name, tag_base));
}

char *conf_tag_hash(struct arena *a, const char *documents_hash, const char *input_hash)
{
	return arena_printf(
		a, "%.*s%.*s", TAG_DOCUMENTS_DIGITS, documents_hash, INPUT_DIGITS, input_hash);
}

const char *conf_tag_hash_find(struct arena *a, const char *image)
{
	const char *name = arena_dupn(a, image, strcspn(image, "@"));
	const char *tag = strrchr(name, ':');
	const char *dash = tag ? strrchr(tag, '-') : NULL;

	if (!dash || strlen(dash + 1) != HASH_DIGITS)
		return NULL;
	return strspn(dash + 1, "0123456789abcdef") == HASH_DIGITS ? dash + 1 : NULL;
}

char *conf_image(struct arena *a, const struct conf_registry *r, struct ref api,
	const char *tag_base, const char *tag_hash)
{
	return arena_printf(a, "%s-%s", image_stem(a, r, api, tag_base), tag_hash);
}

bool conf_image_is_of(
	struct arena *a, const struct conf_registry *r, struct ref api, const char *image)
{
	return r->repository && str_starts(image, image_stem(a, r, api, ""));
}

/* Returns the name with the host `to` if its host is `from`, and otherwise the name itself. */
static const char *host_replace(struct arena *a, const char *name, const char *from, const char *to)
{
	if (!from || !str_starts(name, from) || strcspn(name, "/") != strlen(from))
		return name;
	return arena_printf(a, "%s%s", to, name + strlen(from));
}

const char *conf_image_on_nodes(struct arena *a, const struct conf_registry *r, const char *image)
{
	/* Without a slash, "registry:5000" is an image on Docker Hub with the tag 5000. */
	if (!image || !strchr(image, '/'))
		return image;
	return host_replace(a, image, r->pod_host, r->node_host);
}

/* ---- credentials ---- */

/* "me/gateways" is "docker.io/me/gateways". */
static const char *full_name(struct arena *a, const char *repository)
{
	if (str_starts(repository, "index.docker.io/"))
		return repository + strlen("index.");
	return has_host(a, repository) ? repository : arena_printf(a, "docker.io/%s", repository);
}

bool conf_registry_is_docker_hub(struct arena *a, const struct conf_registry *r)
{
	return r->repository && (str_starts(full_name(a, r->repository), "docker.io/") ||
					str_starts(r->repository, "registry-1.docker.io/"));
}

/* Of the repository itself, or of one below it. */
static bool is_image_of(struct arena *a, const char *repository, const char *image)
{
	const char *whole = full_name(a, repository);
	size_t n = strlen(whole);

	/* Without a slash, what is behind the colon is no port. */
	image = strchr(image, '/') ? full_name(a, image)
				   : arena_printf(a, "docker.io/library/%s", image);
	return str_starts(image, whole) &&
	       (image[n] == '/' || (strchr(whole, '/') && strchr(":@", image[n])));
}

/* Named as conf_image does. Other images below the repository need not be gateways. */
static bool image_is_own(struct arena *a, const struct conf_registry *r, const char *image)
{
	const char *rest;
	size_t n;

	if (!r->repository || !is_image_of(a, r->repository, image))
		return false;
	rest = strchr(image, '/') ? full_name(a, image) + strlen(full_name(a, r->repository)) : "";
	n = *rest == '/' ? strcspn(rest + 1, ":@") : 0;
	return *rest != '/' || (memchr(rest + 1, '.', n) && !memchr(rest + 1, '/', n));
}

static bool image_is_listed(struct arena *a, const struct conf_registry *r, const char *image)
{
	vec_foreach (const char *, repository, &r->images_with_credentials) {
		if (str_eq(repository, "*") ||
			(str_eq(repository, "own") ? image_is_own(a, r, image)
						   : is_image_of(a, repository, image)))
			return true;
	}
	return false;
}

/* Both names of the registry lead to the same image, so either may be listed. */
bool conf_image_gets_credentials(struct arena *a, const struct conf_registry *r, const char *image)
{
	return image_is_listed(a, r, conf_image_on_nodes(a, r, image)) ||
	       image_is_listed(a, r, host_replace(a, image, r->node_host, r->pod_host));
}

/* Copies the registry's logins in a Docker configuration to its host on nodes, because the kubelet
 * chooses a login by the image's name. An existing login for that host is kept. */
static char *with_node_logins(struct arena *a, const struct conf_registry *r, const char *text)
{
	struct err ignored;
	struct json *config = r->node_host ? json_parse(a, text, strlen(text), &ignored) : NULL;
	const struct json *logins = json_dup(a, json_get(config, "auths"));

	if (!json_is_object(logins))
		return arena_dup(a, text);
	json_foreach (login, logins) {
		const char *scheme_end = strstr(json_key(login), "://");
		const char *key = scheme_end ? scheme_end + strlen("://") : json_key(login);
		const char *node_key = host_replace(a, key, r->pod_host, r->node_host);

		if (!str_eq(node_key, key) && !json_get(logins, node_key))
			json_set(a, json_sub(a, config, "auths"), node_key, json_dup(a, login));
	}
	return json_text(a, config);
}

/* Docker Hub is known to clients by an address that is not part of image names. */
static char *auth_key(struct arena *a, const char *repository)
{
	size_t n = strcspn(repository, "/");
	char *host = arena_dupn(a, repository, n);

	if (!has_host(a, repository))
		return arena_dup(a, "https://index.docker.io/v1/");
	if (str_eq(host, "docker.io") || str_eq(host, "index.docker.io"))
		return arena_dup(a, "https://index.docker.io/v1/");
	return host;
}

char *conf_docker_login(
	struct arena *a, const struct conf_registry *r, const char *username, const char *password)
{
	struct json *auths = json_object(a);
	struct json *config = json_object(a);
	char *pair = arena_printf(a, "%s:%s", username, password);

	json_set(a, auths, auth_key(a, r->repository),
		json_format(a, "{'auth':%s}", base64_encode(a, pair, strlen(pair))));
	json_set(a, config, "auths", auths);
	return with_node_logins(a, r, json_text(a, config));
}

/* A service account's key is the password of a user of this name. */
#define GOOGLE_USER "_json_key"
#define GOOGLE_KEY "gcr_key.json"

char *conf_docker_config(struct arena *a, const struct conf_registry *r, const struct json *secret)
{
	const char *ready = data_entry(a, secret, ".dockerconfigjson", NULL);
	const char *username = data_entry(a, secret, "username", NULL);
	const char *password = data_entry(a, secret, "password", NULL);
	const char *google = data_entry(a, secret, GOOGLE_KEY, NULL);

	if (!r->repository)
		return NULL;
	if (ready && !r->secret_is_userpass)
		return with_node_logins(a, r, ready);
	if (r->type == REGISTRY_GCR && !str_empty(google))
		return conf_docker_login(a, r, GOOGLE_USER, trimmed(a, google));
	if (str_empty(username) || str_empty(password))
		return NULL;
	return conf_docker_login(a, r, trimmed(a, username), trimmed(a, password));
}
