/* The trie of a route table. Only the files that implement route.h include this header. The
 * lookups are inline, because every request needs them. */
#ifndef GATEWAY_CORE_HTTP_ROUTE_TRIE_H
#define GATEWAY_CORE_HTTP_ROUTE_TRIE_H

#include <string.h>

#include "gateway/core/contract/contract.h"
#include "lib/base/arena.h"
#include "lib/base/span.h"

/* A literal below a node. */
struct child {
	uint64_t key; /* of its segment */
	struct node *node;
};

/* A template from one of its segments with a parameter on. */
struct tail {
	const struct contract_path *path;
	uint32_t segment;
	struct span text;
	struct span lower;
};

struct node {
	struct span segment; /* literal that leads here */
	struct span lower;   /* the same in lower case, if it has parameters */
	struct child
		*children; /* sorted by compare(): keys lie together, so a search reads one text */
	size_t n;
	size_t cap;
	struct vec partly; /* struct node *: "{x}.json", sorted by segment_compare() */
	struct node *any;  /* "{x}" */
	const void *here;  /* what ends at this node: contract_path, or route_base of a base path */
	const struct contract_path *rest; /* "*" below this node */
	struct vec tails; /* that begin below this node; only in an API with a spanning segment */
};

struct route_base {
	const struct contract_api *api;
	struct node *paths;
	bool *may_have_rival; /* for each of api->paths */
	/* All templates are in lower case and have no spanning segment, and no base path is longer.
	 */
	bool is_plain;
	uint64_t depths; /* a bit for each template's number of segments before "*", modulo 64 */
};

struct route_table {
	struct node *bases;
};

/* FNV-1a, alike for both letter cases. Texts of one key are sorted, so collisions cost little. */
static inline uint64_t key_of(struct span segment)
{
	uint64_t key = UINT64_C(0xcbf29ce484222325);

	for (size_t i = 0; i < segment.n; i++)
		key = (key ^ ((unsigned char)segment.at[i] | 0x20U)) * UINT64_C(0x100000001b3);
	return key;
}

static inline int compare(const struct child *x, uint64_t key, struct span segment)
{
	struct span text;

	if (x->key != key)
		return x->key < key ? -1 : 1;
	text = x->node->segment;
	if (text.n != segment.n)
		return text.n < segment.n ? -1 : 1;
	return memcmp(text.at, segment.at, text.n);
}

/* Index of the child with this segment, or where it belongs. */
static inline size_t position(const struct node *node, uint64_t key, struct span segment)
{
	size_t low = 0;
	size_t high = node->n;

	while (low < high) {
		size_t mid = low + (high - low) / 2;

		if (compare(&node->children[mid], key, segment) < 0)
			low = mid + 1;
		else
			high = mid;
	}
	return low;
}

static inline struct node *literal(const struct node *node, struct span segment)
{
	uint64_t key = node->n > 0 ? key_of(segment) : 0;
	size_t i = position(node, key, segment);

	return i < node->n && compare(&node->children[i], key, segment) == 0
		       ? node->children[i].node
		       : NULL;
}

static inline uint32_t segments_count(struct span path)
{
	return contract_template_segment(path.at, path.at + path.n);
}

/* Returns whether the text has neither a capital letter nor a semicolon. */
static inline bool text_is_plain(struct span text)
{
	for (size_t i = 0; i < text.n; i++)
		if ((text.at[i] >= 'A' && text.at[i] <= 'Z') || text.at[i] == ';')
			return false;
	return true;
}

static inline uint64_t depth_bit(uint32_t n_segments)
{
	return UINT64_C(1) << n_segments % 64;
}

#endif
