#!/bin/bash
# try-apt.sh BEFORE AFTER: installs the last release from the apt repository BEFORE on a fresh
# Debian, and upgrades from AFTER, which also has this version. Both are served on loopback.
set -euo pipefail
# shellcheck source=/dev/null
. "$(dirname "$0")/try-machine.sh"
cp -R "$1" "${work:?}/shared/apt"
boot host
on 'systemd-run --quiet busybox httpd -f -p 127.0.0.1:8000 -h /shared'

step "installation of the last release"
soon on 'curl -fsS http://127.0.0.1:8000/apt/skep.gpg -o /etc/apt/keyrings/skep.gpg'
on 'rm -f /etc/apt/sources.list /etc/apt/sources.list.d/*
  echo "deb [signed-by=/etc/apt/keyrings/skep.gpg] http://127.0.0.1:8000/apt stable main" >/etc/apt/sources.list.d/skep.list
  apt-get update -q --error-on=any; apt-get install -qqy skep; skep quickstart >/dev/null'
installed() { on 'dpkg-query -W skep | cut -f 2'; }
old=$(installed) containers=$(on docker ps -q)
[ -n "$containers" ]
runs() {
  [ "$(installed)" = "$1" ]
  soon on "skep upgrade | grep -E 'manager +$1'"
  soon swarm 'docker service ls | grep 2/2'
  [ "$(on docker ps -q)" = "$containers" ]
}

step "upgrade, downgrade and upgrade keep the containers"
cp -RT "$2" "$work/shared/apt"
new=$(dpkg-deb --field "${dist:?}"/skep_*.deb Version)
dpkg --compare-versions "$new" gt "$old"
on 'apt-get update -q --error-on=any; apt-get upgrade -qqy'
runs "$new"
on "apt-get install -qqy --allow-downgrades skep=$old"
runs "$old"
on 'apt-get upgrade -qqy'
runs "$new"
soon on 'skep upgrade finish --yes | grep "is finished"'
swarm 'timeout 90 docker service scale sample=3 >/dev/null'
step "all passed"
