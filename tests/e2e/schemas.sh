#!/usr/bin/env bash
# run.sh calls this after scenarios: the events since $SINCE follow docs/events.schema.json.
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/lib.sh"

read_events() { "$B/bin/apictl" events --since "$SINCE" -o json >"$TMP/events"; }
quietly_within 60 "the events can be read" read_events
[[ ! -s $TMP/events ]] || now "$(wc -l <"$TMP/events") events follow their schemas" tests/event_schemas.py <"$TMP/events"
