# shellcheck shell=bash
# A fresh Debian machine under systemd-nspawn, on which scripts try the packages in target/dist.
dist=$(realpath "$(dirname "$0")/../../target/dist")
ls "$dist"/skep_*.deb >/dev/null
work=$(mktemp -d)
debian=${SKEP_DEBIAN:-$work/debian}
machine=

on() { nsenter -t "$init" -a env -i HOME=/root PATH=/usr/sbin:/usr/bin:/sbin:/bin bash -ec "$*"; }
swarm() { on "export DOCKER_HOST=unix:///run/skep/skep.sock; $*"; }
step() { printf '\n== %s\n' "$*"; }
soon() {
  for _ in $(seq 90); do
    "$@" >/dev/null 2>&1 && return
    sleep 1
  done
  "$@"
}
find_init() { init=$(pgrep -x -P "$machine" systemd); }
TIMEFORMAT='took %1R s'

boot() {
  cp -a "$debian" "$work/$1"
  SYSTEMD_SECCOMP=0 SYSTEMD_NSPAWN_API_VFS_WRITABLE=network SYSTEMD_NSPAWN_USE_CGNS=1 \
    systemd-nspawn --quiet --boot --directory "$work/$1" --register=no --keep-unit --private-network \
    --capability=all --bind-ro "$dist:/dist" --bind "$work/shared:/shared" --console=read-only >"$work/console" 2>&1 &
  machine=$!
  soon find_init
  soon on docker version
  # With control groups of version 1, systemd-nspawn gives no engine the right to make its own.
  # shellcheck disable=SC2016 # for the machine's shell
  on 'for each in $(findmnt -nlt cgroup -o TARGET); do mount -o remount,bind,rw $each; done'
  on 'ip link add eth0 type bridge; ip addr add 192.0.2.1/24 dev eth0; ip link set eth0 up'
}

power_off() {
  [ -n "$machine" ] || return 0
  kill -KILL "${init:-$machine}"
  wait "$machine" || true
  machine='' init=''
}

finish() {
  local status=$?
  [ $status = 0 ] || on 'journalctl -n 30 -u skep --no-pager' || tail "$work/console"
  power_off
  rm -rf "$work"
}
trap finish EXIT

mkdir "$work/shared"
"$(dirname "$0")/try-debian.sh" "$debian"
