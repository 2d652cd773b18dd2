#include "compiler/diff/defaults.h"

#include "compiler/policy/precedence.h"
#include "compiler/setting/row.h"
#include "lib/base/arena.h"
#include "lib/json/json.h"

static const char *default_of(const struct model *m, const struct setting_row *row)
{
	return m->is_stub ? row->defaults.without_document : row->defaults.with_document;
}

static const char *remedy_of(const struct diff *d, const struct setting_row *row)
{
	if (row->defaults.apply_without_document) /* its defaults are not values of the field */
		return arena_printf(
			d->a, "to decide yourself, set spec.%s, where [] means none", row->field);
	return arena_printf(
		d->a, "to keep it, set spec.%s: %s", row->field, default_of(d->old_model, row));
}

void diff_defaults(struct diff *d)
{
	struct model *old = d->old_model, *fresh = d->fresh_model;

	if (old->is_stub == fresh->is_stub)
		return;
	for (size_t i = 0; i < old->n_settings; i++) {
		const struct setting_row *row = &old->settings[i];

		/* A value that either version sets is compared like any other edit. */
		if (!row->defaults.with_document || setting_merge(old, NULL, row).value ||
			setting_merge(fresh, NULL, row).value)
			continue;
		const char *field = arena_printf(d->a, "spec.%s", row->field);

		reader_warn(d->fresh, "DefaultChanged",
			(struct place){ .path = field, .is_field = true },
			"%s a document, the default changes from %s to %s, for routes too; %s",
			fresh->is_stub ? "without" : "with", default_of(old, row),
			default_of(fresh, row), remedy_of(d, row));
	}
}

bool diff_default_is_kept(const struct diff *d, const struct setting_row *row)
{
	struct model *stub = d->old_model->is_stub ? d->old_model : d->fresh_model;
	struct model *other = d->old_model->is_stub ? d->fresh_model : d->old_model;

	if (!row->defaults.apply_without_document || !stub->is_stub || other->is_stub)
		return false;
	return !setting_merge(stub, NULL, row).value &&
	       !json_first(setting_merge(other, NULL, row).value);
}
