#!/bin/sh
# Fills the folder $1 for "docker plugin create", from this machine's busybox and socat.
# $2 names a folder beside this script with another plugin.
set -eu
here=$(dirname "$0")/${2:-}
socat=$(command -v socat)
mkdir -p "$1/rootfs/data"
sh deploy/launcher/busybox-image.sh | tar -x -C "$1/rootfs"
ldd "$socat" | grep -o '/[^ )]*' | xargs cp -L --parents -t "$1/rootfs"
cp -L "$socat" "$here/driver.sh" "$1/rootfs/bin"
cp "$here/config.json" "$1"
