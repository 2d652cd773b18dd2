#!/usr/bin/env bash
# 11-amazon.sh with the direct builder.
# alone: it changes the operator's registry
# full (registries): registries of one vendor
BUILDER=direct exec "$(dirname "$0")/11-amazon.sh"
