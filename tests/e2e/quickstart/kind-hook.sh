#!/bin/sh
# An OCI hook that gives a new container the mounts that kind gives it. It reads the container's state from standard input.
#
# kind puts two files into the container's root, and mounts them over the machine's DMI identity. It mounts product_uuid twice, under
# two names of the same target. That makes /product_uuid itself a mount point, which cannot be deleted and which mountinfo does not list.
# Some machines have no DMI, so this hook covers two other files of sysfs.
set -eu
PATH=/usr/bin:/bin # the hook inherits the container's variables
cd "$(jq -r .bundle)/rootfs"
echo kind >product_name
cat /proc/sys/kernel/random/uuid >product_uuid
mount --bind --read-only product_name sys/kernel/fscaps
mount --bind --read-only product_uuid sys/kernel/uevent_seqnum
mount --bind --read-only product_uuid sys/kernel/uevent_seqnum
