#!/bin/sh
# Fills $1/rootfs for the plugin of the CSI test driver, from this machine's busybox and socat.
set -eu
socat=$(command -v socat)
mkdir -p "$1/rootfs/data/published"
sh deploy/launcher/busybox-image.sh | tar -x -C "$1/rootfs"
ldd "$socat" | grep -o '/[^ )]*' | xargs cp -L --parents -t "$1/rootfs"
cp -L "$socat" "$(dirname "$0")/relay.sh" "$1/rootfs/bin"
