"""Several APIs as members of one shared gateway."""
