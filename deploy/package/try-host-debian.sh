#!/bin/sh
# try-host-debian.sh FOLDER: makes the disk, the kernel and the initial RAM disk of a virtual machine
# with Debian 13 and a Docker Engine but no Java, unless FOLDER has those of this recipe. Both
# systemd-networkd and NetworkManager are enabled; the kernel's command line masks one of them.
set -eu
folder=${1:?usage: try-host-debian.sh FOLDER}
mkdir -p "$folder"
exec 9>"$folder/lock" # several tests may call this at once
flock 9
recipe=$(sha256sum <"$0")
[ "$(cat "$folder/recipe" 2>/dev/null)" != "$recipe" ] || exit 0
echo "making a virtual machine with Debian 13 in $folder (takes a few minutes)"
root=$folder/root
rm -rf --one-file-system "$root" "$folder/recipe" "$folder/disk"
trap 'rm -rf --one-file-system "$root"' EXIT

# shellcheck disable=SC2016 # a script for the new system
settings='
printf "%s\n" "[Match]" "Name=en*" "[Network]" DHCP=ipv4 >/etc/systemd/network/uplink.network
systemctl --quiet enable systemd-networkd
echo "/dev/vda / ext4 defaults 0 0" >/etc/fstab
rm -f /etc/hostname /etc/resolv.conf
# NetworkManager is to write resolv.conf itself, as if resolved were not installed.
ln -s /dev/null /etc/tmpfiles.d/systemd-resolve.conf
printf "%s\n" "[main]" rc-manager=file systemd-resolved=false >/etc/NetworkManager/conf.d/tests.conf
mktirfs -o /boot/initrd -m no -M no --include-modules=virtio_blk "$(ls /usr/lib/modules)"

# The rest spares the emulated processor: a session of systemd for each login, the profiles of
# programs that are not installed, and the work of a first boot.
printf "%s\n" "UsePAM no" "MaxSessions 64" >/etc/ssh/sshd_config.d/tests.conf
find /etc/apparmor.d -maxdepth 1 -type f ! -name runc ! -name busybox ! -name unix-chkpwd -delete
systemctl --quiet mask timers.target getty.target systemd-logind.service ipvsadm.service ldconfig.service \
  systemd-hwdb-update.service systemd-journal-catalog-update.service systemd-sysusers.service'

system=linux-image-cloud-amd64,linux-sysctl-defaults,tiny-initramfs,systemd-sysv,udev,dbus,apparmor
networks=systemd-resolved,network-manager,firewalld,openssh-server
engine=docker.io,docker-cli,ca-certificates,iproute2,iptables,nftables,wireguard-tools
mmdebstrap --quiet --variant=apt --format=directory --architectures=amd64 \
  --dpkgopt='path-exclude=/usr/share/locale/*' --dpkgopt='path-exclude=/usr/share/man/*/*' \
  --include="$system,$networks,$engine,procps,busybox,socat,conntrack,ipvsadm" \
  --customize-hook="mkdir \"\$1/srv/mirror\" && cp \"\$1\"/var/cache/apt/archives/[cdrtw]*.deb \"\$1/srv/mirror\"" \
  --customize-hook="chroot \"\$1\" sh -ec '$settings'" trixie "$root"
# For a trial that removes the engine, and has it installed again.
(cd "$root/srv/mirror" && apt-ftparchive packages . >Packages)
tr -d - </proc/sys/kernel/random/uuid >"$root/etc/machine-id"

cp "$root"/boot/vmlinuz-* "$folder/kernel"
cp "$root/boot/initrd" "$folder/initrd"
mkfs.ext4 -q -d "$root" "$folder/disk" 6G >/dev/null
echo "$recipe" >"$folder/recipe"
