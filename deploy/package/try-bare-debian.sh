#!/bin/sh
# try-bare-debian.sh FOLDER: makes a fresh Debian 12 with systemd, an SSH server and sudo, and nothing
# else, unless FOLDER has one. As test hosts reach no mirror, /srv/mirror has the packages that
# "skep setup" installs.
set -eu
folder=${1:?usage: try-bare-debian.sh FOLDER}
mkdir -p "$(dirname "$folder")"
exec 9>"$folder.lock" # several tests may call this at once
flock 9
[ ! -d "$folder" ] || exit 0
rm -rf --one-file-system "$folder.new"
wanted='docker.io apparmor ca-certificates iproute2 iptables nftables wireguard-tools wireguard-go'
mmdebstrap --quiet --variant=apt --format=directory --include=systemd-sysv,dbus,openssh-server,sudo \
  --customize-hook="mkdir -p \"\$1/srv/mirror/partial\" && chroot \"\$1\" apt-get install -qq --download-only \
    --no-install-recommends -o Dir::Cache::Archives=/srv/mirror $wanted" bookworm "$folder.new"
(cd "$folder.new/srv/mirror" && apt-ftparchive packages . >Packages)
rm -f "$folder.new"/etc/apt/sources.list.d/*
echo 'deb [trusted=yes] file:/srv/mirror ./' >"$folder.new/etc/apt/sources.list"
mv "$folder.new" "$folder"
