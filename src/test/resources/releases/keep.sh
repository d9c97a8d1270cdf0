#!/bin/bash
# Keeps the data directory of a small swarm, for ReleasesTest. Its keys protect nothing.
# Arguments: the version, and the class path of that version's tests.
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
coproc java -cp "$2" io.skep.bench.ScaleManager "$work/data"
daemon=$COPROC_PID
api() { curl -fsS --unix-socket "$work/data.sock" "http://skep$1" ${2:+--json "$2"}; }
until [ -S "$work/data.sock" ]; do sleep 1; done
api /swarm/init '{"ListenAddr":"127.0.0.77:23777","AdvertiseAddr":"127.0.0.77",
  "Spec":{"CAConfig":{"NodeCertExpiry":600000000000000000}}}'
api /configs/create '{"Name":"page","Data":"eA=="}'
api /secrets/create '{"Name":"word","Data":"eA=="}'
api /services/create '{"Name":"web","TaskTemplate":{"ContainerSpec":{"Image":"a:1"}}}'
api "/services/web/update?version=$(api /services/web | grep -oP '"Index":\K\d+')" \
  '{"Name":"web","TaskTemplate":{"ContainerSpec":{"Image":"a:2"}}}'
until api /services/web | grep -q UpdateStatus; do sleep 1; done
kill -KILL "$daemon"
tar -C "$work" -czf "$(dirname "$0")/$1.tar.gz" data
