#!/usr/bin/env bash
# 69-registries.sh with the direct builder.
# alone: it changes the operator's registry
# full (registries): the settings of few installations
BUILDER=direct exec "$(dirname "$0")/69-registries.sh"
