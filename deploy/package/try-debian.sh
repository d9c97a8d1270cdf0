#!/bin/sh
# try-debian.sh FOLDER: makes a fresh Debian with systemd and a Docker Engine but no Java, on which
# packages are tried, unless FOLDER has one.
set -eu
folder=${1:?usage: try-debian.sh FOLDER}
mkdir -p "$(dirname "$folder")"
exec 9>"$folder.lock" # several tests may call this at once
flock 9
[ ! -d "$folder" ] || exit 0
rm -rf --one-file-system "$folder.new"
mmdebstrap --quiet --variant=apt --format=directory \
  --include=systemd-sysv,dbus,docker.io,docker-compose,busybox,curl,man-db,iproute2,nftables,wireguard-tools,wireguard-go,openssh-server \
  bookworm "$folder.new"
mv "$folder.new" "$folder"
