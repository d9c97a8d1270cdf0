# shellcheck shell=sh
# The functions that install packages on a host. The caller adds the line that uses them. Each can be
# interrupted and called again.
set -eu
export DEBIAN_FRONTEND=noninteractive LC_ALL=C
work=/var/lib/skep-setup
mkdir -p $work
# A run whose connection was lost may still be at work.
exec 9>$work/lock
flock 9

# Output goes to a file, so that a lost connection does not end dpkg with SIGPIPE.
logged() {
  "$@" >$work/log 2>&1 </dev/null 9>&- && return
  grep -v -e '^Reading ' -e '^Building ' $work/log | tail -n 8 >&2
  return 1
}

# A changed skep.conf stays, and nothing is removed to make room for a package.
apt_install() {
  logged apt-get install -y -q --no-install-recommends --no-remove -o DPkg::Lock::Timeout=600 \
    -o Dpkg::Options::=--force-confold -o Dpkg::Options::=--force-confdef "$@"
}

# A source that is down is no reason to stop, as long as the installation finds its packages.
update_lists() {
  for _ in 1 2 3 4 5 6; do
    logged apt-get update -q 2>/dev/null && return
    grep -q 'Could not get lock' $work/log || return 0
    sleep 10
  done
}

# has_file SHA256
has_file() { echo "$1  $work/skep.deb" | sha256sum --status -c 2>/dev/null; }

# receive_file SHA256: stores the input.
receive_file() {
  cat >$work/skep.deb
  has_file "$1" || { echo "the package has arrived damaged, or the disk is full" >&2 && return 1; }
}

# add_source URL: the input is the key of the repository; without one, it is URL/skep.gpg.
add_source() {
  mkdir -p /etc/apt/keyrings
  cat >$work/key
  case $1 in https:*) [ -s /etc/ssl/certs/ca-certificates.crt ] || { update_lists && apt_install ca-certificates; } ;; esac
  [ -s $work/key ] || { rm $work/key && logged /usr/lib/apt/apt-helper download-file "${1%/}/skep.gpg" $work/key; }
  key=/etc/apt/keyrings/skep.gpg
  ! grep -q 'BEGIN PGP' $work/key || key=/etc/apt/keyrings/skep.asc
  install -m 644 $work/key $key
  echo "deb [signed-by=$key] $1 stable main" >/etc/apt/sources.list.d/skep.list
  logged apt-get update -q --error-on=any -o Dir::Etc::SourceParts=/dev/null \
    -o Dir::Etc::SourceList=/etc/apt/sources.list.d/skep.list -o APT::Get::List-Cleanup=0 ||
    { rm /etc/apt/sources.list.d/skep.list && return 1; }
}

# prepare PACKAGE: downloads all that it needs, and prints its name and version.
prepare() {
  update_lists
  [ -z "$(dpkg --audit)" ] || logged dpkg --force-confold --configure -a || true
  apt_install --download-only --allow-downgrades "$1"
  if [ "$1" = skep ]; then
    echo "skep $(apt-cache policy skep | sed -n 's/^ *Candidate: //p')"
  else
    # shellcheck disable=SC2016 # the fields of dpkg
    dpkg-deb --show --showformat '${Package} ${Version}\n' "$1"
  fi
}

# Debian 13 has the docker command in a package of its own. Without AppArmor's programs, the engine
# starts no container on a kernel that has it.
install_engine() {
  if ! command -v dockerd >/dev/null || ! command -v docker >/dev/null || [ -e $work/installing-engine ]; then
    touch $work/installing-engine
    set -- ca-certificates
    { command -v dockerd >/dev/null && ! dpkg-query -W docker.io >/dev/null 2>&1; } || set -- "$@" docker.io apparmor
    ! apt-cache policy docker-cli | grep -q 'Candidate: [0-9]' || set -- "$@" docker-cli
    apt_install "$@"
    rm $work/installing-engine
  fi
  logged systemctl enable --now docker.service
}

# install_skep PACKAGE SHA256
install_skep() {
  apt_install --reinstall --allow-downgrades "$1"
  echo "$2" >$work/installed
  rm -f $work/skep.deb
}

# Kernels without WireGuard need a program for encrypted networks.
install_wireguard() {
  if ip link add skep-trial type wireguard 2>/dev/null; then
    ip link del skep-trial
  else
    command -v wireguard-go >/dev/null || command -v wireguard >/dev/null || apt_install wireguard-go
  fi
}

# An operator's own choice stays.
enable_image_cleanup() {
  if ! grep -q '^[^#]*image-cleanup\.enabled' /etc/skep/skep.conf; then
    touch $work/needs-restart
    printf '\n%s\n' 'skep.image-cleanup.enabled = on' >>/etc/skep/skep.conf
  fi
  [ ! -e $work/needs-restart ] || { logged systemctl restart skep.service && rm $work/needs-restart; }
}

start_daemon() {
  logged systemctl enable --now skep.service || { journalctl -u skep -n 8 -o cat --no-pager >&2 && return 1; }
}
