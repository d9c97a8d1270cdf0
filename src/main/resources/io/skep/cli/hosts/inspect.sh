# shellcheck shell=sh
# Prints what io.skep.membership.hosts.HostFacts reads, as lines of a name and a value. Changes nothing.
fact() { printf '%s %s\n' "$1" "$2"; }
has() { command -v "$1" >/dev/null 2>&1; }
engine() { timeout 20 docker --host unix:///var/run/docker.sock "$@" 2>/dev/null; }

fact hostname "$(uname -n)"
fact boot "$(cat /proc/sys/kernel/random/boot_id)"
fact kernel "$(uname -r)"
# shellcheck source=/dev/null
fact system "$(. /etc/os-release && echo "$ID ${VERSION_ID:-}")"
fact arch "$(dpkg --print-architecture 2>/dev/null || uname -m)"
[ ! -d /run/systemd/system ] || fact systemd yes
fact memory-kb "$(sed -n 's/^MemTotal: *\([0-9]*\).*/\1/p' /proc/meminfo)"
fact free-kb "$(df -Pk /var/lib | sed -n '2s/^[^ ]* *[0-9]* *[0-9]* *\([0-9]*\).*/\1/p')"
for address in $(hostname -I 2>/dev/null); do fact address "$address"; done
while read -r device network _ _ _ _ _ mask _; do
  fact route "$device $network $mask"
done </proc/net/route
cat /proc/net/tcp /proc/net/tcp6 2>/dev/null | while read -r _ own _ state _; do
  [ "$state" != 0A ] || fact listens $((0x${own##*:}))
done
for key in /etc/ssh/ssh_host_*_key.pub; do
  [ ! -f "$key" ] || fact host-key "$(cut -d ' ' -f 2 "$key")"
done
if has ufw && ufw status 2>/dev/null | grep -q '^Status: active'; then fact firewall ufw; fi
if systemctl -q is-active firewalld 2>/dev/null; then fact firewall firewalld; fi

[ ! -e /snap/docker/current ] || fact snap yes
if has dockerd; then
  fact engine "$(dockerd --version | sed 's/^[^0-9]*\([0-9.]*\).*/\1/')"
  # With "skep docker-socket enable", the usual socket is Skep's own.
  if [ -S /run/docker-engine.sock ]; then
    fact docker-swarm inactive
  elif state=$(engine info --format '{{.Swarm.LocalNodeState}}') && [ -n "$state" ]; then
    fact docker-swarm "$state"
  elif [ -e /var/lib/docker/swarm/state.json ]; then
    fact docker-swarm stopped
  fi
fi

if [ "$(dpkg-query -W -f '${db:Status-Status}' skep 2>/dev/null)" = installed ]; then
  fact skep "$(dpkg-query -W -f '${Version}' skep)"
  fact package-sum "$(cat /var/lib/skep-setup/installed 2>/dev/null)"
elif has skep && ! dpkg-query -S "$(command -v skep)" >/dev/null 2>&1; then
  fact other-skep "$(command -v skep)"
fi
[ ! -e /var/lib/skep/swarm/state.json ] || fact has-swarm-data yes
fact apt-candidate "$(LC_ALL=C apt-cache policy skep 2>/dev/null | sed -n 's/^ *Candidate: \([0-9].*\)/\1/p')"
fact backup-recipients "$(grep -os '^age1[0-9a-z]*' /etc/skep/backup-recipients | tr '\n' ' ')"
fact time "$(date +%s)"
