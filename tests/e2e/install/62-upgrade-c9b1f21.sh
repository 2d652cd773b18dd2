#!/usr/bin/env bash
# Release c9b1f212 stores revocations by client, and bills in their own stream. Both survive the upgrade of its members under load.
# full (upgrade): it builds that release
# alone: it replaces the operator
exec "$(dirname "$0")/62-upgrade-d613bc6.sh" c9b1f212
