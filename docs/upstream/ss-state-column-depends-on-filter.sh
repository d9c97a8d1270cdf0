#!/bin/bash
# `ss` of iproute2 6.1.0, without a header (-H), as a script reads it: the columns depend on the
# filter. `ss -Htn state established` leaves out the state, as it would be the same on each line, so
# the local address is the third column. `ss -Htn state established state syn-recv` has it, and the
# local address is the fourth. A script that is extended by one more state then reads the length of
# the send queue, mostly 0, as an address: it finds nothing, without any error.
# Needs apt on Debian or Ubuntu, root and busybox, and changes nothing. Exit code 0: it is still so.
set -euo pipefail
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"

apt-get -qq download iproute2=6.1.0-3
dpkg-deb --extract iproute2_*.deb package

cat >connection.sh <<'IN'
ss=$1
ip link set lo up
busybox httpd -p 127.0.0.1:8099 -h /nonexistent 2>/dev/null || busybox httpd -p 127.0.0.1:8099 -h /
sleep 3 | busybox nc 127.0.0.1 8099 >/dev/null &
for _ in 1 2 3 4 5 6 7 8 9 10; do
  one=$("$ss" -Htn state established src 127.0.0.1:8099)
  [ -z "$one" ] || break
  sleep 0.1
done
two=$("$ss" -Htn state established state syn-recv src 127.0.0.1:8099)
printf '%s\n%s\n' "$one" "$two"
IN
"$dir"/package/bin/ss -V
unshare --net --pid --fork --kill-child bash connection.sh "$dir"/package/bin/ss >lines
cat lines

[ "$(sed -n 1p lines | awk '{print $3}')" = 127.0.0.1:8099 ]
[ "$(sed -n 2p lines | awk '{print $1, $4}')" = "ESTAB 127.0.0.1:8099" ]
