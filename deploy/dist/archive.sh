#!/usr/bin/env bash
# archive.sh FOLDER NAME: writes FOLDER/NAME as a tar archive to standard output. Its bytes depend on no clock, user or umask.
set -euo pipefail
(($# == 2)) || { sed -n '2s/^# //p' "$0" >&2; exit 2; }
LC_ALL=C exec tar --format=gnu --sort=name --mtime=2000-01-01T00:00Z --owner=0 --group=0 --numeric-owner --mode=u+rw,go=rX,a-s -C "$1" -cf - "$2"
