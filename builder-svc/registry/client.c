#include "builder-svc/registry/client.h"

#include "builder-svc/registry/oci.h"
#include "builder-svc/registry/session.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"

/* Quay and Docker Hub answer 401 for a repository that does not exist, also to a user who may
 * create it. The first push creates it, so nothing can be said before. */
static bool is_hidden(const struct session *s, const struct http_response *r)
{
	return (r->status == 401 || r->status == 403) && s->has_token &&
	       (s->login.username || s->login.identity_token);
}

static bool response_read(struct session *s, const struct http_response *r,
	struct registry_answer *ret, struct err *err)
{
	const char *digest = http_header(r, "Docker-Content-Digest");

	if (r->status == 404 || is_hidden(s, r)) {
		*ret = (struct registry_answer){ .is_hidden = r->status != 404 };
		return true;
	}
	if (r->status == 401 || r->status == 403)
		return session_denied(s, err);
	if (r->status != 200)
		return err_set(err, ERR_UNAVAILABLE, "registry %s answered HTTP %ld for %s:%s",
			s->image->host, r->status, s->image->repository, s->image->tag);
	*ret = (struct registry_answer){ .present = true, digest };
	if (digest_is_valid(digest))
		return true;
	if (r->body.len == 0)
		return err_set(err, ERR_UNAVAILABLE, "registry %s sent no digest for %s:%s",
			s->image->host, s->image->repository, s->image->tag);
	ret->digest = blob_of(s->arena, r->body.ptr, r->body.len).digest;
	return true;
}

/* A registry that knows no HEAD, or names no digest there, is asked for the manifest itself. */
static bool needs_get(const struct http_response *r)
{
	return r->status == 405 ||
	       (r->status == 200 && !digest_is_valid(http_header(r, "Docker-Content-Digest")));
}

static bool manifest_request(
	struct session *s, bool head, struct http_response *ret, struct err *err)
{
	const char *url = session_url(s, arena_printf(s->arena, "manifests/%s", s->image->tag));

	return session_send(s, s->arena, (struct http_request){ .url = url, .head = head },
		ACCEPT_MANIFESTS, ret, err);
}

bool registry_look(struct arena *a, const struct image *image, bool plain_http, struct login login,
	struct registry_answer *ret, struct err *err)
{
	struct session *s = session_new(a, image, plain_http, login);
	struct http_response r;

	if (manifest_request(s, true, &r, err) &&
		(!needs_get(&r) || manifest_request(s, false, &r, err)))
		return response_read(s, &r, ret, err);
	ret->is_untrusted = s->is_untrusted;
	ret->retry_after_s = s->retry_after_s;
	return false;
}
