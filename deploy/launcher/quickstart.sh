# Creates a swarm of one node with a sample service, and installs and starts what this needs. Can be
# run again at any time: existing parts are kept.

. "$sources/cassandra.sh"

default_engine=unix:///var/run/docker.sock
# After "skep docker-socket enable", that path is Skep's.
[ "$(readlink /run/docker.sock)" != skep/docker.sock ] || default_engine=unix:///run/docker-engine.sock

step() { printf '\n==> %s\n' "$*"; }

quickstart_usage() {
  cat <<'EOF'
Usage: skep quickstart [--engine unix:///PATH] [--journal raft|cassandra] [--yes]

Builds Skep if needed, finds a Docker Engine (--engine, DOCKER_HOST or the default socket; as root,
installs and starts one if there is none), starts the daemon in the background, creates a swarm of
one node and deploys a sample service. Can be run again: existing parts are kept.

  --engine SOCKET   the Docker Engine that runs the containers
  --journal KIND    where a new swarm keeps its events: raft (the default), or cassandra, for which
                    a Cassandra is downloaded and started on loopback
  --yes             go on although the engine is in use
  --data-dir DIR    Skep's data directory    (root: /var/lib/skep)
  --host SOCKET     the socket of Skep's API (root: unix:///run/skep/skep.sock)

'skep stop' (with the same --host) stops that daemon and its Cassandra; the containers keep running.
EOF
}

# Sets data_dir, host, engine, pid_file and log_file. The defaults depend on the user.
quickstart_arguments() {
  engine='' agreed='' journal=''
  if is_root; then
    data_dir=/var/lib/skep host=unix:///run/skep/skep.sock
  else
    data_dir=${XDG_DATA_HOME:-$HOME/.local/share}/skep
    host=unix://${XDG_RUNTIME_DIR:-$HOME/.local/run}/skep/skep.sock
  fi
  while [ $# -gt 0 ]; do
    case $1 in
      --engine | --data-dir | --host | --journal) [ $# -ge 2 ] || die "$1 needs a value" ;;
    esac
    case $1 in
      --engine) engine=$2 && shift 2 ;;
      --engine=*) engine=${1#*=} && shift ;;
      --data-dir) data_dir=$2 && shift 2 ;;
      --data-dir=*) data_dir=${1#*=} && shift ;;
      --host) host=$2 && shift 2 ;;
      --host=*) host=${1#*=} && shift ;;
      --journal) journal=$2 && shift 2 ;;
      --journal=*) journal=${1#*=} && shift ;;
      -y | --yes) agreed=1 && shift ;;
      -h | --help) quickstart_usage && exit 0 ;;
      *) die "unknown argument: $1 (see 'skep quickstart --help')" ;;
    esac
  done
  case $host in unix:///*) ;; *) die "--host: $host (expected: unix:///PATH)" ;; esac
  case $journal in '' | raft | cassandra) ;; *) die "--journal: $journal (expected: raft or cassandra)" ;; esac
  socket=${host#unix://}
  run_dir=$(dirname "$socket")
  pid_file=$run_dir/$(basename "$socket" .sock).pid
  log_file=$data_dir/daemon.log
  cassandra_paths
}

# Sets journal to that of an earlier run, and refuses another one.
choose_journal() {
  before=raft
  [ ! -f "$cassandra_settings" ] || before=cassandra
  : "${journal:=$before}"
  [ "$journal" != "$before" ] || return 0
  if [ "$before" = cassandra ] || [ -f "$data_dir/swarm/state.json" ]; then
    die "--journal $journal: $data_dir was set up with another journal (expected: no --journal, or another --data-dir and --host)"
  fi
  if daemon_pid || engine_answers "$host"; then
    die "--journal $journal: a daemon with other settings is running at $host; stop it with '$0 stop'"
  fi
}

engine_answers() { timeout 10 docker -H "$1" version --format '{{.Server.Version}}' >/dev/null 2>&1; }

# Skep sets up networks and the files of secrets on the host where it runs.
require_local() {
  case $1 in
    unix://* | tcp://127.*[0-9]:* | tcp://localhost:*) ;;
    *) die "the engine $1, from $origin, is not local (expected: unix:///PATH; see --engine)" ;;
  esac
}

# Sets engine to a Docker Engine that responds, or to nothing, and origin to how it was found.
look_for_engine() {
  if [ -n "$engine" ]; then
    origin=--engine
    require_local "$engine"
    want docker docker-cli
    install_missing
    engine_answers "$engine" || die "no Docker Engine answers at $engine (given by --engine)"
    return
  fi
  # DOCKER_HOST may contain Skep's own socket, from an earlier run.
  for candidate in "${DOCKER_HOST:-}" "$default_engine" "unix://${XDG_RUNTIME_DIR:-/nonexistent}/docker.sock"; do
    [ -n "$candidate" ] && [ "$candidate" != "$host" ] || continue
    origin="the default socket"
    [ "$candidate" != "${DOCKER_HOST:-}" ] || origin=DOCKER_HOST
    require_local "$candidate"
    if engine_answers "$candidate"; then
      engine=$candidate
      return
    fi
  done
}

# Says what the engine does already, and asks before it uses one that may be somebody's production.
confirm_engine() {
  running=$(docker -H "$engine" info --format '{{.ContainersRunning}}')
  in_swarm=
  if [ "$(docker -H "$engine" info --format '{{.Swarm.LocalNodeState}}')" != inactive ]; then
    in_swarm=" and is in a Docker swarm"
  fi
  found="engine $engine, from $origin, runs $running containers$in_swarm"
  step "$found"
  [ -z "$agreed" ] && [ ! -f "$data_dir/swarm/state.json" ] || return 0
  if [ -n "$in_swarm" ] || { [ "$origin" = DOCKER_HOST ] && [ "$running" != 0 ]; }; then
    die "$found: add --yes to run Skep beside them, or choose another one with --engine"
  fi
}

# Notes the command $1, which takes a step back if a later one fails.
on_failure() { undo="$1; $undo"; }

take_back() {
  [ -n "$undo" ] || return 0
  say "taking back what this run has made"
  set +e
  eval "$undo" >/dev/null 2>&1
}

# Whether the package's service is the daemon that was asked for. It starts no Cassandra.
is_service() {
  [ "$journal" != cassandra ] && [ ! -f "$cassandra_settings" ] || return 1
  [ "$home" = /usr/lib/skep ] && [ -d /run/systemd/system ] && [ "${engine:-$default_engine}" = "$default_engine" ] &&
    [ "$host" = unix:///run/skep/skep.sock ] && [ "$data_dir" = /var/lib/skep ]
}

# Finds everything that is missing before the build, so that all of it is reported at once.
prepare() {
  if [ -f "$home/skep.jar" ]; then
    [ -d "$home/runtime" ] || look_for_java java || missing=" openjdk-$need-jre-headless"
  elif must_build; then
    want_build
  fi
  look_for_engine
  if [ -z "$engine" ] && ! is_root; then
    say "found no Docker Engine that you may use (see 'docker version'): start one, or run this as root"
    install_missing # also reports missing packages
    exit 1
  fi
  if [ -n "$engine" ]; then confirm_engine; else want_engine; fi
  [ "$journal" != cassandra ] || want_cassandra
  install_missing
}

start_engine() {
  engine=$default_engine
  ! engine_answers "$engine" || return 0
  step "starting the Docker Engine"
  if [ -d /run/systemd/system ]; then
    systemctl start docker
  else
    mkdir -p /var/log
    setsid dockerd >/var/log/dockerd.log 2>&1 </dev/null &
  fi
  wait_for 60 engine_answers "$engine" || die "the Docker Engine did not respond within 60 s (see /var/log/dockerd.log or journalctl -u docker)"
}

# Runs the command in the other arguments until it succeeds, for up to $1 seconds.
wait_for() {
  left=$(($1 * 4))
  shift
  until "$@"; do
    left=$((left - 1))
    [ $left -gt 0 ] || return 1
    sleep 0.25
  done
}

daemon_pid() {
  [ -r "$pid_file" ] || return 1
  pid=$(cat "$pid_file")
  kill -0 "$pid" 2>/dev/null && grep -qa io.skep. "/proc/$pid/cmdline" 2>/dev/null
}

ready_or_dead() { grep -q '^skep: ready' "$log_file" || ! kill -0 "$started" 2>/dev/null; }

# shellcheck disable=SC2016
make_folders() {
  [ -d "$run_dir" ] || on_failure 'rmdir "$run_dir"'
  [ -d "$data_dir" ] || on_failure 'rm -rf "$data_dir"'
  mkdir -p "$data_dir" "$run_dir"
}

# shellcheck disable=SC2016
start_daemon() {
  if is_service; then
    step "systemctl start skep"
    systemctl is-active --quiet skep || on_failure 'systemctl stop skep'
    systemctl start skep
    return
  fi
  if engine_answers "$host" || daemon_pid; then
    step "the daemon is running already"
    return
  fi
  step "starting the daemon (log: $log_file)"
  make_folders
  [ "$journal" != cassandra ] || set -- --config "$cassandra_settings"
  [ ! -f "$log_file" ] || mv "$log_file" "$log_file.1"
  : >"$log_file"
  SKEP_ROLE=manager setsid "$home/skep" daemon --data-dir "$data_dir" --host "$host" --engine "$engine" "$@" \
    >>"$log_file" 2>&1 </dev/null &
  started=$! # the launcher is replaced by the JVM, which keeps its pid
  echo "$started" >"$pid_file"
  on_failure '(stop_daemon); rm -f "$pid_file"'
  wait_for 120 ready_or_dead || true
  if ! grep -q '^skep: ready' "$log_file"; then
    tail -n 20 "$log_file" >&2
    die "the daemon did not become ready; the end of its log is above"
  fi
}

docker_skep() { docker -H "$host" "$@"; }

swarm_state() { docker_skep info --format '{{.Swarm.LocalNodeState}}' 2>/dev/null; }

has_read_events() {
  ! docker_skep node ls 2>&1 | grep -q 'has not read the events' || grep -q 'it has lost' "$log_file"
}

# Leaves Cassandra and the daemon running if events are lost, as the repair needs Cassandra.
require_all_events() {
  ! docker_skep node ls >/dev/null 2>&1 || return 0
  grep 'it has lost' "$log_file" | tail -n 1 | grep . >&2 || return 0
  undo=
  die "Cassandra has lost events. It keeps running for: skep journal repair --data-dir $data_dir --config $cassandra_settings"
}

ensure_swarm() {
  if [ "$(swarm_state)" = active ]; then
    step "the swarm is there already"
  else
    step "docker swarm init --advertise-addr 127.0.0.1"
    # A Docker swarm has the usual ports and subnets.
    # shellcheck disable=SC2086
    docker_skep swarm init --advertise-addr 127.0.0.1 \
      ${in_swarm:+--listen-addr 127.0.0.1:12377 --data-path-port 14789 --default-addr-pool 10.211.0.0/16}
    on_failure 'docker_skep swarm leave --force'
  fi
  docker_skep node ls
  # "docker swarm init" cannot show the warnings about the journal.
  [ "$journal" != cassandra ] || docker_skep info --format '{{range .Swarm.Warnings}}{{println .}}{{end}}'
}

# Sets image to one that the engine has, one from a registry, or one with this machine's busybox.
find_image() {
  for image in alpine:latest busybox:latest skep-sample:latest; do
    ! docker_skep image inspect "$image" >/dev/null 2>&1 || return 0
  done
  image=alpine:latest
  step "pulling $image"
  timeout 60 docker -H "$host" pull -q "$image" && return 0
  image=skep-sample:latest
  step "no registry responds: creating $image from this machine's busybox"
  if ! command -v busybox >/dev/null 2>&1; then
    want busybox busybox
    install_missing
  fi
  sh "$sources/busybox-image.sh" | docker_skep import -c 'CMD ["sh"]' - "$image"
  on_failure 'wait_for 20 docker_skep image rm skep-sample'
}

ensure_sample() {
  if docker_skep service inspect sample >/dev/null 2>&1; then
    step "the service 'sample' is there already"
  else
    find_image
    step "docker service create --name sample --replicas 2 $image ..."
    on_failure 'docker_skep service rm sample'
    timeout 120 docker -H "$host" service create --name sample --replicas 2 --no-resolve-image "$image" \
      sh -c 'while :; do echo "hello from $(hostname)"; sleep 5; done' || {
      docker_skep service ps sample --no-trunc >&2 || true
      die "the sample service did not converge"
    }
  fi
  docker_skep service ls
  docker_skep service ps sample
}

quickstart() {
  quickstart_arguments "$@"
  choose_journal
  undo=
  trap take_back EXIT
  trap 'exit 130' INT TERM
  prepare
  find_java
  step "Java $java_version in $java_home"
  ensure_built
  if [ -z "$engine" ]; then
    start_engine
    confirm_engine
  fi
  [ "$journal" != cassandra ] || start_cassandra
  start_daemon
  wait_for 120 has_read_events || true
  [ "$journal" != cassandra ] || require_all_events
  ensure_swarm
  ensure_sample
  undo=
  cat <<EOF

Skep is running. Try these commands next:

  export DOCKER_HOST=$host
  $0 context                      # keeps that for later shells and ssh:// clients
  docker service scale sample=3
  docker service ps sample
  docker service logs -f sample
  docker service create --name web --publish mode=host,target=80,published=8080 IMAGE
  $0 log                          # all events, with their time, user and cause
  $0 why TASK_ID                  # the chain of causes, back to a user's command
  $0 stop                         # stops the daemon; containers keep running
EOF
}

stop() {
  quickstart_arguments "$@"
  if cassandra_runs; then
    # The daemon may have ended before.
    if daemon_pid; then stop_daemon; fi
    stop_cassandra
  elif is_service; then
    systemctl stop skep
  else
    stop_daemon
  fi
  say "stopped; containers keep running"
}

stop_daemon() {
  daemon_pid || die "no daemon of quickstart is running ($pid_file)"
  kill -TERM "$pid"
  gone() { ! kill -0 "$pid" 2>/dev/null; }
  wait_for 30 gone || die "the daemon (pid $pid) did not stop within 30 s"
  rm -f "$pid_file"
}
