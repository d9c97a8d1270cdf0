# shellcheck shell=sh
# "skep docker-socket": makes /run/docker.sock Skep's, and the engine's again.
#
# The engine's settings stay as they are, so it needs no restart, and its packages can be upgraded.
# Whenever it has made a socket at the usual path, a hook gives that file a second name and puts a
# link to Skep's socket in its place. If the hook is missing or fails, the engine keeps the path.

usual=/run/docker.sock
moved=/run/docker-engine.sock
ours=skep/docker.sock
units=/etc/systemd/system
socket_unit=$units/skep-docker.socket

docker_socket_usage() {
  cat <<'EOF'
Usage: skep docker-socket enable|disable|status [--dry-run] [-y|--yes]

Makes /run/docker.sock serve Skep's API, for programs on this host that know no other socket. Needs
root and systemd. Skep's daemon is restarted; the engine and the containers keep running.

  enable    give the path to Skep; the engine then answers at /run/docker-engine.sock
  disable   give the path back to the engine
  status    print whose it is; the exit code is 0 if it is Skep's, else 3
EOF
}

# Returns if the change that $1 describes is to be made.
confirm() {
  if $is_dry; then
    printf 'This would %s.\nNothing was changed.\n' "$1"
    exit
  elif ! $has_consent && [ -t 0 ] && [ -t 1 ]; then
    printf 'This will %s.\nContinue? [y/N] ' "$1"
    read -r answer || answer=n
    case $answer in [yY] | [yY]es) ;; *) die "nothing was changed" ;; esac
  fi
}

docker_socket() {
  is_dry=false has_consent=false
  for argument; do
    shift
    case $argument in
      --dry-run) is_dry=true ;;
      -y | --yes) has_consent=true ;;
      *) set -- "$@" "$argument" ;;
    esac
  done
  case $* in
    enable) confirm "give $usual to Skep, and restart its daemon" && enable_docker_socket ;;
    disable) confirm "give $usual back to the engine" && disable_docker_socket ;;
    status) docker_socket_status ;;
    link) link_docker_socket ;; # for the units
    dependants) name_containers_with /skep/passed/ "have a socket that only Skep serves" ;; # for the package
    *-h | *--help) docker_socket_usage ;;
    *) die "argument: '$*' (expected: enable, disable or status)" ;;
  esac
}

is_linked() { [ "$(readlink "$usual")" = "$ours" ]; }
has_systemd() { [ -d /run/systemd/system ]; }
need_root() { [ "$(id -u)" = 0 ] || die "docker-socket needs root; try it with sudo"; }
ask() { timeout 60 docker -H "unix://$1" "$2" --format "$3" 2>/dev/null; }

docker_socket_status() {
  if is_linked; then
    echo "$usual is Skep's; the engine answers at $moved"
  else
    echo "$usual is the engine's"
    [ ! -e "$socket_unit" ] || say "the engine has taken it back; run 'skep docker-socket enable'"
    exit 3
  fi
}

# Several units may call this at once. It never replaces a socket that has no second name.
link_docker_socket() {
  [ -e "$socket_unit" ] || return 0
  exec 9<"$socket_unit"
  flock 9
  # The engine makes a directory for a container that mounts a missing file.
  [ ! -d "$usual" ] || rmdir "$usual"
  if [ -L "$usual" ]; then
    return
  elif [ -S "$usual" ]; then
    [ ! -d "$moved" ] || rmdir "$moved"
    ln -fT "$usual" "$moved"
    ln -sfT "$ours" "$usual"
  else
    ln -sT "$ours" "$usual"
  fi
}

check_docker_socket() {
  has_systemd || die "docker-socket needs systemd; see 'Without systemd' in docs/reference/networks.md"
  [ "$(systemctl show --value -p ActiveState snap.docker.dockerd.service)" != active ] ||
    die "the engine is from the snap, which is not supported (expected: Docker CE or docker.io)"
  for unit in skep.service docker.service; do
    state=$(systemctl show --value -p LoadState "$unit")
    [ "$state" = loaded ] || die "$unit: $state (expected: an installed unit)"
  done
  if is_linked; then
    engine=$moved
  else
    engine=$usual
    [ ! -L "$usual" ] || die "$usual: a link to $(readlink "$usual") (expected: the engine's socket)"
  fi
  parts=$(ask "$engine" version '{{range .Server.Components}}{{.Name}} {{end}}') ||
    die "the engine does not answer at $engine; run 'systemctl start docker'"
  case $parts in *Skep*) die "Skep listens on $usual already, by its option --host" ;; esac
  [ "$(ask "$engine" info '{{.Swarm.LocalNodeState}}')" = inactive ] ||
    die "the engine is in a Docker swarm, which its clients would no longer see; see 'skep migrate plan'"
  # Skep starts after the engine, so such a command would wait for ever.
  ! systemctl show --value -p ExecStartPost docker.service | grep -Eq '[ =/]docker [^-;]' ||
    die "docker.service runs docker in ExecStartPost; give that command -H unix://$moved first"
}

# Writes standard input to the file $1, below the folder of units.
write_unit() {
  mkdir -p "$(dirname "$units/$1")"
  { echo "# Written by 'skep docker-socket enable', and removed by 'skep docker-socket disable'." && cat; } >"$units/$1.new"
  mv "$units/$1.new" "$units/$1"
}

write_docker_socket_units() {
  hook="-\"${home:?}/skep\" docker-socket link"
  write_unit skep-docker.socket <<EOF
[Unit]
Description=Skep's API at $usual
After=docker.socket
# Otherwise any client would start a daemon that was stopped for a restore.
StopPropagatedFrom=skep.service

[Socket]
# systemd holds it, so clients wait while the daemon starts.
ListenStream=/run/$ours
Service=skep.service
$(stat -c 'SocketUser=%U
SocketGroup=%G
SocketMode=%04a' "$engine")
ExecStartPost=$hook

[Install]
WantedBy=sockets.target
EOF
  # Not Requires: a crash stops the socket, which would then cancel the daemon's restart.
  printf '[Unit]\nWants=skep-docker.socket\nAfter=skep-docker.socket\n' |
    write_unit skep.service.d/skep-docker-socket.conf
  printf '[Socket]\nExecStartPost=%s\n' "$hook" | write_unit docker.socket.d/skep-docker-socket.conf
  # An engine with -H unix://... makes and deletes the socket itself.
  printf '[Service]\nExecStartPost=%s\nExecStopPost=%s\n' "$hook" "$hook" |
    write_unit docker.service.d/skep-docker-socket.conf
}

enable_docker_socket() {
  need_root
  check_docker_socket
  umask 022
  write_docker_socket_units
  systemctl daemon-reload
  if systemctl stop skep.service && systemctl enable --quiet skep-docker.socket &&
    systemctl start skep.service && (link_docker_socket) &&
    ask "$usual" version '{{.Server.Components}}' | grep -q Skep; then
    docker_socket_status
  else
    say "Skep does not answer at $usual; see 'journalctl -u skep -u skep-docker.socket'"
    disable_docker_socket start
    exit 1
  fi
}

# With $1, the daemon is started afterwards even if it was not running.
disable_docker_socket() {
  need_root
  again=${1:-}
  if has_systemd && [ -e "$socket_unit" ]; then
    ! systemctl is-active --quiet skep.service || again=start
    systemctl daemon-reload
    systemctl stop skep-docker.socket skep.service || true
  fi
  rm -f "$socket_unit" "$units/sockets.target.wants/skep-docker.socket"
  for unit in skep.service docker.socket docker.service; do
    rm -f "$units/$unit.d/skep-docker-socket.conf"
    rmdir "$units/$unit.d" 2>/dev/null || true
  done
  # The second name stays until the host restarts, for the containers that mount it.
  if is_linked; then
    if [ -S "$moved" ]; then ln -fT "$moved" "$usual"; else rm "$usual"; fi
  fi
  rm -f "/run/$ours"
  echo "$usual is the engine's"
  has_systemd || return 0
  systemctl daemon-reload
  name_containers_with "$moved" "mount $moved, which is gone after the next reboot"
  [ -z "$again" ] || systemctl start skep.service
}

# Names the plain containers that mount a path with $1 in it; $2 says what is wrong with that.
name_containers_with() {
  systemctl is-active --quiet docker.service || return 0
  names=$(timeout 60 docker -H "unix://$usual" ps -a --no-trunc --format \
    '{{if not (.Label "com.docker.swarm.task.id")}}{{.Names}} {{.Mounts}}{{end}}' 2>/dev/null |
    grep -F "$1" | cut -d ' ' -f 1 | paste -sd ' ')
  [ -z "$names" ] || say "create these containers again; they $2: $names"
}
