#include "compiler/mcp/backend.h"

#include "compiler/setting/mcp.h"
#include "gateway/core/mcp/metadata.h"
#include "lib/base/str.h"

void mcp_backend_check_operations(struct model *m)
{
	bool has_endpoint = false;

	vec_foreach (const struct model_path *, p, &m->paths)
		vec_foreach (const struct model_operation *, op, &p->operations) {
			const struct place tool = setting_place(m, op, "x-apim-tool");

			has_endpoint |=
				op->method == METHOD_POST && str_eq(p->template, m->mcp->path);
			if (tool.at)
				reader_refuse(&m->reader, "InvalidTool", tool,
					"has no effect with mcp.server: backend, because the backend chooses its tools; remove it");
		}
	if (!has_endpoint)
		reader_refuse(&m->reader, "InvalidSetting",
			place_get(&m->reader, m->mcp->place, "server"),
			"is backend, but the API does not serve POST %s; add that operation or a route for exactly that path, or set mcp.path",
			m->mcp->path);
}

static bool path_has_issuer_url(const struct contract *c, const struct contract_path *p)
{
	for (size_t i = 0; i < p->n_operations; i++)
		for (size_t k = 0; k < p->operations[i].n_issuers; k++)
			if (mcp_issuer_is_url(&c->issuers[p->operations[i].issuers[k]]))
				return true;
	return false;
}

void mcp_backend_check_issuers(
	struct model *m, const struct contract *c, const struct contract_api *api)
{
	bool has_issuer = false;

	for (size_t i = 0; i < api->n_paths; i++)
		if (str_eq(api->paths[i].template, m->mcp->path))
			has_issuer = path_has_issuer_url(c, &api->paths[i]);
	if (!has_issuer || !str_eq(api->auth_header, "authorization"))
		reader_warn(&m->reader, "NoIssuer", m->mcp->place,
			"clients cannot discover where to sign in; secure %s with a JWT Security whose issuer is a URL, and accept its tokens in the header Authorization",
			m->mcp->path);
}
