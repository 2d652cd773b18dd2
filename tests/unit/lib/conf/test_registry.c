#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/json/json.h"
#include "tests/support/conf.h"
#include "tests/support/unit.h"

#define HASH "aaaaaaaabbbbbbbbccccccccddddddddeeeeeeeeffffffff0000000011111111"

static void the_first_form_of_a_registry_is_complete(void **state UNUSED)
{
	AUTO(release) struct fixture x = a_conf();

	conf_has(&x, CONF_CONTROLLER, "{'dockerRegistry':' docker.io/jane '}");
	read_conf(&x);
	assert_int_equal(x.conf.registry.type, REGISTRY_DOCKER_HUB);
	assert_string_equal(x.conf.registry.repository, "docker.io/jane");
	assert_string_equal(x.conf.registry.secret, "docker-secret");
	assert_true(x.conf.registry.secret_is_userpass);
	assert_false(x.conf.registry.insecure);
}

static void a_registry_without_tls_has_its_scheme_in_front(void **state UNUSED)
{
	AUTO(release) struct fixture x = a_conf();

	conf_has(
		&x, CONF_CONTROLLER, "{'dockerRegistry':'http://registry.example:5000/gateways/'}");
	read_conf(&x);
	assert_string_equal(x.conf.registry.repository, "registry.example:5000/gateways");
	assert_true(x.conf.registry.insecure);
}

static void a_registry_that_was_not_filled_in_is_none(void **state UNUSED)
{
	AUTO(release) struct fixture x = a_conf();

	conf_has(&x, CONF_CONTROLLER, "{'dockerRegistry':'docker.io/<your-user>'}");
	read_conf(&x);
	assert_int_equal(x.conf.registry.type, REGISTRY_NONE);
	assert_int_equal(x.findings.all.n, 0);
}

static void the_later_form_of_a_registry_wins(void **state UNUSED)
{
	AUTO(release) struct fixture x = a_conf();

	conf_has(&x, CONF_CONTROLLER,
		"{'dockerRegistry':'docker.io/jane','imagePushSecretName':'push'}");
	conf_has(&x, CONF_REGISTRY,
		"{'registryType':'http','repositoryName':'registry.example/apis','imagePullSecretNames':'a, b,,C'}");
	read_conf(&x);
	assert_int_equal(x.conf.registry.type, REGISTRY_HTTP);
	assert_true(x.conf.registry.insecure);
	assert_string_equal(x.conf.registry.secret, "push");
	assert_false(x.conf.registry.secret_is_userpass);
	assert_int_equal(x.conf.registry.pull_secrets.n, 2);
	assert_string_equal(x.conf.registry.pull_secrets.at[1], "b");
	assert_string_equal(wrong(&x),
		"docker-registry-config.imagePullSecretNames: \"C\" is not the name of a Secret");
}

static void a_bad_registry_is_a_finding(void **state UNUSED)
{
	AUTO(release) struct fixture x = a_conf();

	conf_has(&x, CONF_CONTROLLER, "{'dockerRegistry':'registry.example/Upper Case'}");
	conf_has(&x, CONF_REGISTRY, "{'registryType':'FTP','repositoryName':'x'}");
	read_conf(&x);
	assert_int_equal(x.conf.registry.type, REGISTRY_NONE);
	assert_int_equal(x.findings.all.n, 2);
}

static const char *docker_config(struct fixture *x, const char *repository, const char *data)
{
	const struct conf_registry r = { .repository = repository };
	struct json *secret = json_format(x->arena, "{'kind':'Secret'}");

	json_set(x->arena, secret, "data", json_format(x->arena, data));
	return conf_docker_config(x->arena, &r, secret);
}

static void credentials_become_a_docker_configuration(void **state UNUSED)
{
	AUTO(release) struct fixture x = a_conf();
	const char *admin = "{'username':'YWRtaW4=','password':'c2VjcmV0Cg=='}";

	assert_string_equal(docker_config(&x, "jane", admin),
		"{\"auths\":{\"https://index.docker.io/v1/\":{\"auth\":\"YWRtaW46c2VjcmV0\"}}}");
	assert_string_equal(docker_config(&x, "registry.example:5000/a", admin),
		"{\"auths\":{\"registry.example:5000\":{\"auth\":\"YWRtaW46c2VjcmV0\"}}}");
	assert_null(docker_config(&x, "jane", "{'username':'','password':''}"));
	assert_null(docker_config(&x, "jane", "{'username':'YQ=='}"));
	assert_null(conf_docker_config(x.arena, &(struct conf_registry){ 0 }, NULL));
}

static void a_google_key_is_the_password_of_json_key(void **state UNUSED)
{
	AUTO(release) struct fixture x = a_conf();
	/* {"type":"service_account"} */
	const struct json *secret = json_format(x.arena,
		"{'kind':'Secret','data':{'gcr_key.json':'eyJ0eXBlIjoic2VydmljZV9hY2NvdW50In0K'}}");

	conf_has(&x, CONF_REGISTRY, "{'registryType':'gcr','repositoryName':'eu.gcr.io/project'}");
	read_conf(&x);
	assert_string_equal(x.conf.registry.secret, "google-application-credentials");
	assert_string_equal(conf_docker_config(x.arena, &x.conf.registry, secret),
		"{\"auths\":{\"eu.gcr.io\":{\"auth\":\"X2pzb25fa2V5OnsidHlwZSI6InNlcnZpY2VfYWNjb3VudCJ9\"}}}");
	conf_has(&x, CONF_REGISTRY, "{'registryType':'QUAY','repositoryName':'quay.io/me'}");
	read_conf(&x);
	assert_null(conf_docker_config(x.arena, &x.conf.registry, secret));
}

static const char *repository_of(struct fixture *x, const char *type, const char *name)
{
	struct json *data =
		json_format(x->arena, "{'registryType':%s,'repositoryName':%s}", type, name);

	conf_has(x, CONF_REGISTRY, json_text(x->arena, data));
	read_conf(x);
	return x->conf.registry.repository;
}

/* The original stored the project alone. Without a host, Docker means Docker Hub, which would get
 * the key. */
static void a_google_key_goes_to_google_alone(void **state UNUSED)
{
	static const char *const names[][2] = {
		{ "project", "gcr.io/project" },
		{ "example.com/project", "gcr.io/example.com/project" },
		{ "docker.io/me", "gcr.io/docker.io/me" },
		{ "notgcr.io/me", "gcr.io/notgcr.io/me" },
		{ "gcr.io/project", "gcr.io/project" },
		{ "eu.gcr.io/project/apis", "eu.gcr.io/project/apis" },
		{ "europe-docker.pkg.dev/project/apis", "europe-docker.pkg.dev/project/apis" },
	};
	AUTO(release) struct fixture x = a_conf();
	const struct json *secret =
		json_format(x.arena, "{'kind':'Secret','data':{'gcr_key.json':'eyJ9'}}");

	for (size_t i = 0; i < ARRAY_LEN(names); i++) {
		assert_string_equal(repository_of(&x, "GCR", names[i][0]), names[i][1]);
		assert_null(
			strstr(conf_docker_config(x.arena, &x.conf.registry, secret), "docker.io"));
	}
	assert_string_equal(repository_of(&x, "GCR", "http://gcr.io/project"), "gcr.io/project");
	assert_false(x.conf.registry.insecure);
	assert_null(repository_of(&x, "GCR", "registry.example:5000/project"));
}

static void quay_is_meant_where_its_host_is_missing(void **state UNUSED)
{
	AUTO(release) struct fixture x = a_conf();

	assert_string_equal(repository_of(&x, "QUAY", "me"), "quay.io/me");
	assert_string_equal(repository_of(&x, "QUAY", "quay.example/me"), "quay.example/me");
}

/* A password for a registry in the cluster would go to Docker Hub, and in clear. */
static void a_registry_without_tls_needs_a_host(void **state UNUSED)
{
	AUTO(release) struct fixture x = a_conf();

	assert_null(repository_of(&x, "HTTP", "registry/gateways"));
	assert_non_null(strstr(wrong(&x), "\"registry/gateways\" has no host"));
}

/* What is wrong in the later form says nothing about the first. */
static void a_refused_registry_leaves_no_trace(void **state UNUSED)
{
	AUTO(release) struct fixture x = a_conf();

	conf_has(&x, CONF_CONTROLLER, "{'dockerRegistry':'docker.io/jane'}");
	conf_has(&x, CONF_REGISTRY, "{'repositoryName':'http://registry.example/Upper'}");
	read_conf(&x);
	assert_string_equal(x.conf.registry.repository, "docker.io/jane");
	assert_false(x.conf.registry.insecure);
}

static void a_docker_configuration_is_used_as_it_is(void **state UNUSED)
{
	AUTO(release) struct fixture x = a_conf();
	const struct json *secret = json_format(
		x.arena, "{'kind':'Secret','data':{'.dockerconfigjson':'eyJhdXRocyI6e319'}}");

	conf_has(&x, CONF_REGISTRY, "{'registryType':'HTTPS','repositoryName':'reg.example/me'}");
	read_conf(&x);
	assert_string_equal(
		conf_docker_config(x.arena, &x.conf.registry, secret), "{\"auths\":{}}");
}

static void kaniko_arguments_are_lines_that_are_no_comments(void **state UNUSED)
{
	AUTO(release) struct fixture x = a_conf();

	conf_has(&x, CONF_KANIKO,
		"{'kanikoArguments':'# none\\n\\n  --cache=false \\r\\n--verbosity=info'}");
	read_conf(&x);
	assert_int_equal(x.conf.kaniko_arguments.n, 2);
	assert_string_equal(x.conf.kaniko_arguments.at[0], "--cache=false");
	assert_string_equal(x.conf.kaniko_arguments.at[1], "--verbosity=info");
}

static void every_api_has_a_repository_of_its_own(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct conf_registry r = { .type = REGISTRY_HTTPS, .repository = "reg:5000/gw" };

	assert_string_equal(conf_image(a, &r, (struct ref){ KIND_API, "shop", "store" }, "v1",
				    conf_tag_hash(a, "dddddddd0", HASH)),
		"reg:5000/gw/shop.store:v1-ddddddddaaaaaaaabbbb");
}

static void at_amazon_all_apis_share_one(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct conf_registry r = { .type = REGISTRY_AMAZON_ECR, .repository = "ecr/gw" };
	char name[200];
	char *image;

	assert_string_equal(conf_image(a, &r, (struct ref){ KIND_API, "shop", "store" }, "v1",
				    conf_tag_hash(a, "dddddddd0", HASH)),
		"ecr/gw:shop.store-v1-ddddddddaaaaaaaabbbb");
	/* A tag has room for 128 characters: what tells contents apart is kept. */
	memset(name, 'x', sizeof(name));
	name[sizeof(name) - 1] = '\0';
	image = conf_image(a, &r, (struct ref){ KIND_API, "shop", name }, "v1",
		conf_tag_hash(a, "dddddddd0", HASH));
	assert_int_equal(strlen(image), strlen("ecr/gw:") + 128);
	assert_string_equal(conf_tag_hash_find(a, image), "ddddddddaaaaaaaabbbb");
}

static void an_image_is_of_the_api_that_it_is_named_after(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct conf_registry own = { .type = REGISTRY_HTTPS, .repository = "reg:5000/gw" };
	const struct conf_registry ecr = { .type = REGISTRY_AMAZON_ECR, .repository = "ecr/gw" };
	const struct ref store = { KIND_API, "shop", "store" };
	static const char *const others[] = { "reg:5000/gw/shop.store2:v1-aaaaaaaabbbb",
		"reg:5000/gw/other.store:v1-aaaaaaaabbbb", "reg:5000/gw/shop.store/x:v1",
		"reg:5000/shop.store:v1-aaaaaaaabbbb",
		"other.example/gw/shop.store:v1-aaaaaaaabbbb", "" };
	char name[200];

	assert_true(conf_image_is_of(a, &own, store,
		conf_image(a, &own, store, "v1", conf_tag_hash(a, "dddddddd0", HASH))));
	for (size_t i = 0; i < ARRAY_LEN(others); i++)
		assert_false(conf_image_is_of(a, &own, store, others[i]));
	assert_true(conf_image_is_of(a, &ecr, store,
		conf_image(a, &ecr, store, "v1", conf_tag_hash(a, "dddddddd0", HASH))));
	assert_false(conf_image_is_of(a, &ecr, store, "ecr/gw:other.store-v1-aaaaaaaabbbb"));
	memset(name, 'x', sizeof(name));
	name[sizeof(name) - 1] = '\0';
	assert_true(conf_image_is_of(a, &ecr, (struct ref){ KIND_API, "shop", name },
		conf_image(a, &ecr, (struct ref){ KIND_API, "shop", name }, "v1",
			conf_tag_hash(a, "dddddddd0", HASH))));
}

static bool may_see(struct fixture *x, const char *repositories, const char *image)
{
	conf_has(x, CONF_CONTROLLER,
		arena_printf(x->arena, "{'dockerRegistry':'docker.io/me'%s%s%s}",
			repositories ? ",'imagesWithCredentials':'" : "",
			repositories ? repositories : "", repositories ? "'" : ""));
	read_conf(x);
	return conf_image_gets_credentials(x->arena, &x->conf.registry, image);
}

static void images_of_listed_repositories_get_credentials(void **state UNUSED)
{
	AUTO(release) struct fixture x = a_conf();

	assert_true(may_see(&x, "own", "docker.io/me/shop.store:v1"));
	assert_true(may_see(&x, "own", "me/shop.store@sha256:00"));
	assert_false(may_see(&x, "own", "me/products:1.0"));
	assert_false(may_see(&x, "own", "me/team/shop.store:1"));
	assert_false(may_see(&x, "own", "own/image:1"));
	assert_false(may_see(&x, "own", "me2/image:1"));
	assert_false(may_see(&x, "own", "me:1"));
	assert_false(may_see(&x, "own", "other.example/me/shop.store:v1"));
	assert_true(may_see(&x, "own, reg.example:5000/a", "reg.example:5000/a:1"));
	assert_true(may_see(&x, "own, reg.example:5000/a", "reg.example:5000/a/b:1"));
	assert_false(may_see(&x, "own, reg.example:5000/a", "reg.example:5000/ab:1"));
	assert_true(may_see(&x, "reg.example", "reg.example/a:1"));
	assert_false(may_see(&x, "reg.example", "reg.example:5000/a:1"));
	assert_false(may_see(&x, "reg.example", "docker.io/me/shop.store:v1"));
}

static void without_the_key_every_image_gets_credentials(void **state UNUSED)
{
	AUTO(release) struct fixture x = a_conf();

	assert_true(may_see(&x, NULL, "other.example/a:1"));
	assert_true(may_see(&x, "*", "other.example/a:1"));
}

static void a_misspelt_repository_gives_no_image_credentials(void **state UNUSED)
{
	AUTO(release) struct fixture x = a_conf();

	assert_false(may_see(&x, "https://reg.example", "reg.example/a:1"));
	assert_non_null(strstr(wrong(&x), "is not the name of a repository"));
}

/* A controller_conf.yaml of version 1.x names the one that it came with. */
static void a_kaniko_that_is_too_old_is_replaced(void **state UNUSED)
{
	static const char *const old[] = { "gcr.io/kaniko-project/executor:v0.18.0",
		"gcr.io/kaniko-project/executor:v1.6.0",
		"gcr.io/kaniko-project/executor:debug-v0.24.0",
		"mirror.example/kaniko-project/executor:v1.8.1-debug" };
	static const char *const good[] = { "gcr.io/kaniko-project/executor:v1.9.0",
		"gcr.io/kaniko-project/executor:v1.24.0-debug",
		"gcr.io/kaniko-project/executor:latest", "ghcr.io/osscontainertools/kaniko:v1.25.0",
		"registry.example:5000/builds/kaniko:0.3" };
	AUTO(release) struct fixture x = a_conf();

	for (size_t i = 0; i < ARRAY_LEN(old); i++) {
		conf_has(&x, CONF_CONTROLLER, arena_printf(x.arena, "{'kanikoImg':'%s'}", old[i]));
		read_conf(&x);
		assert_string_equal(x.conf.kaniko_image, "kaniko:1");
		assert_non_null(strstr(
			json_get_str(conf_report(x.arena, &x.in), "ConfigurationValid"),
			arena_printf(x.arena,
				"controller-config.kanikoImg: %s is older than Kaniko 1.9, which builds need; kaniko:1 is used",
				old[i])));
	}
	for (size_t i = 0; i < ARRAY_LEN(good); i++) {
		conf_has(&x, CONF_CONTROLLER, arena_printf(x.arena, "{'kanikoImg':'%s'}", good[i]));
		read_conf(&x);
		assert_string_equal(x.conf.kaniko_image, good[i]);
	}
}

static void a_loopback_registry_is_refused(void **state UNUSED)
{
	static const char *const names[] = { "localhost/apim", "localhost:5001/apim",
		"LocalHost:5001/apim", "127.0.0.1:5001/apim", "127.8.0.1",
		"k3d-registry.localhost:5000/apim" };
	AUTO(release) struct fixture x = a_conf();

	for (size_t i = 0; i < ARRAY_LEN(names); i++) {
		assert_null(repository_of(&x, "HTTP", names[i]));
		assert_non_null(strstr(wrong(&x), "is a loopback address"));
	}
	assert_non_null(repository_of(&x, "HTTP", "localhost.example/localhost"));
	assert_non_null(repository_of(&x, "HTTP", "127.registry.example/apim"));
	conf_has(&x, CONF_CONTROLLER, "{'dockerRegistry':'localhost:5001/apim'}");
	assert_null(repository_of(&x, "HTTP", ""));
	conf_has(&x, CONF_CONTROLLER, "{'allowLoopbackRegistry':'true'}");
	assert_string_equal(repository_of(&x, "HTTP", "localhost/apim"), "localhost/apim");
}

static void node_host_read(struct fixture *x, const char *hosts)
{
	conf_has(x, CONF_CONTROLLER,
		arena_printf(x->arena,
			"{'dockerRegistry':'http://reg:5000/gw','imagesWithCredentials':'own','registryHostOnNodes':'%s'}",
			hosts));
	read_conf(x);
}

static void only_the_registrys_own_host_is_replaced_on_nodes(void **state UNUSED)
{
	static const char *const others[] = { "reg:50001/gw/a:1", "my.reg:5000/a", "reg:5000",
		"reg/a", "localhost:5001/a" };
	AUTO(release) struct fixture x = a_conf();
	const struct conf_registry *r = &x.conf.registry;

	node_host_read(&x, "reg:5000 = localhost:5001");
	assert_int_equal(x.findings.all.n, 0);
	assert_string_equal(conf_image_on_nodes(x.arena, r, "reg:5000/any/a:1@sha256:00"),
		"localhost:5001/any/a:1@sha256:00");
	for (size_t i = 0; i < ARRAY_LEN(others); i++)
		assert_string_equal(conf_image_on_nodes(x.arena, r, others[i]), others[i]);
}

static void an_invalid_host_on_nodes_is_refused(void **state UNUSED)
{
	static const char *const values[] = { "localhost:5001", "reg:5000=", "=localhost",
		"reg:5000=node", "reg:5000=http://localhost", "reg:5000=localhost:5001/gw",
		"reg:5000=localhost:", "a.b=c.d=e.f" };

	for (size_t i = 0; i < ARRAY_LEN(values); i++) {
		AUTO(release) struct fixture x = a_conf();

		node_host_read(&x, values[i]);
		assert_null(x.conf.registry.node_host);
		assert_non_null(strstr(wrong(&x),
			arena_printf(x.arena, "registryHostOnNodes: \"%s\" is not", values[i])));
	}
}

static void own_images_get_credentials_under_both_hosts(void **state UNUSED)
{
	AUTO(release) struct fixture x = a_conf();
	const struct conf_registry *r = &x.conf.registry;

	node_host_read(&x, "reg:5000=localhost:5001");
	assert_true(conf_image_gets_credentials(x.arena, r, "reg:5000/gw/shop.store:1"));
	assert_true(conf_image_gets_credentials(x.arena, r, "localhost:5001/gw/shop.store:1"));
	assert_false(conf_image_gets_credentials(x.arena, r, "localhost:5001/gw/toolkit:1"));
	assert_false(conf_image_gets_credentials(x.arena, r, "localhost:5002/gw/shop.store:1"));
}

static void nodes_get_the_registrys_login_unless_they_have_their_own(void **state UNUSED)
{
	static const char *const cases[][2] = {
		{ "{'auths':{'a.b':{'auth':'a'},'http://reg:5000':{'auth':'b'}}}",
			"\"localhost:5001\":{\"auth\":\"b\"}" },
		{ "{'auths':{'reg:5000/gw':{'auth':'b'}}}",
			"\"localhost:5001/gw\":{\"auth\":\"b\"}" },
		{ "{'auths':{'localhost:5001':{'auth':'a'},'reg:5000':{'auth':'b'}}}",
			"\"localhost:5001\":{\"auth\":\"a\"}" },
		{ "{'auths':['x']}", "{\"auths\":[\"x\"]}" },
	};
	AUTO(release) struct fixture x = a_conf();
	struct arena *a = x.arena;

	node_host_read(&x, "reg:5000=localhost:5001");
	assert_string_equal(conf_docker_login(a, &x.conf.registry, "u", "p"),
		"{\"auths\":{\"reg:5000\":{\"auth\":\"dTpw\"},\"localhost:5001\":{\"auth\":\"dTpw\"}}}");
	x.conf.registry.secret_is_userpass = false;
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const char *text = json_text(a, json_format(a, cases[i][0]));
		const struct json *secret =
			json_format(a, "{'kind':'Secret','data':{'.dockerconfigjson':%s}}",
				base64_encode(a, text, strlen(text)));

		assert_non_null(
			strstr(conf_docker_config(a, &x.conf.registry, secret), cases[i][1]));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_first_form_of_a_registry_is_complete),
		cmocka_unit_test(a_registry_without_tls_has_its_scheme_in_front),
		cmocka_unit_test(a_registry_that_was_not_filled_in_is_none),
		cmocka_unit_test(the_later_form_of_a_registry_wins),
		cmocka_unit_test(a_bad_registry_is_a_finding),
		cmocka_unit_test(credentials_become_a_docker_configuration),
		cmocka_unit_test(a_google_key_is_the_password_of_json_key),
		cmocka_unit_test(a_google_key_goes_to_google_alone),
		cmocka_unit_test(quay_is_meant_where_its_host_is_missing),
		cmocka_unit_test(a_registry_without_tls_needs_a_host),
		cmocka_unit_test(a_refused_registry_leaves_no_trace),
		cmocka_unit_test(a_docker_configuration_is_used_as_it_is),
		cmocka_unit_test(every_api_has_a_repository_of_its_own),
		cmocka_unit_test(at_amazon_all_apis_share_one),
		cmocka_unit_test(an_image_is_of_the_api_that_it_is_named_after),
		cmocka_unit_test(images_of_listed_repositories_get_credentials),
		cmocka_unit_test(without_the_key_every_image_gets_credentials),
		cmocka_unit_test(a_misspelt_repository_gives_no_image_credentials),
		cmocka_unit_test(a_kaniko_that_is_too_old_is_replaced),
		cmocka_unit_test(kaniko_arguments_are_lines_that_are_no_comments),
		cmocka_unit_test(a_loopback_registry_is_refused),
		cmocka_unit_test(only_the_registrys_own_host_is_replaced_on_nodes),
		cmocka_unit_test(an_invalid_host_on_nodes_is_refused),
		cmocka_unit_test(own_images_get_credentials_under_both_hosts),
		cmocka_unit_test(nodes_get_the_registrys_login_unless_they_have_their_own),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
