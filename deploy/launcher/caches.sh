# The JVM's start-up caches in the folder $caches: daemon.aot for managers, worker.aot for other
# daemons, and cli.aot. Without them, Skep starts slower. A daemon without a cache has it created in
# the background, after it is ready.

# Prints the JVM option that uses the cache $1 (daemon, worker or cli), if the cache exists.
cache_flag() {
  if [ "${SKEP_NO_AOT:-}" != 1 ] && [ -s "$caches/$1.aot" ]; then
    cache_option "$1" "$caches/$1.aot"
  fi
}

# Prints the JVM option that uses the file $2 as the cache $1; see train_worker.
cache_option() {
  if [ "$1" = worker ]; then echo "-XX:SharedArchiveFile=$2"; else echo "-XX:AOTCache=$2"; fi
}

# The same for a daemon in the role $1. A manager's cache would make a worker larger.
role_cache_flag() {
  if [ "$1" != manager ] && [ -s "$caches/worker.aot" ]; then
    cache_flag worker
  else
    cache_flag daemon
  fi
}

# If a cache is missing, prints the JVM option that tells the daemon how to call this launcher.
maker_flag() {
  if [ "${SKEP_NO_AOT:-}" != 1 ] &&
    ! { [ -s "$caches/daemon.aot" ] && [ -s "$caches/worker.aot" ] && [ -s "$caches/cli.aot" ]; }; then
    echo "-Dskep.launcher=$home/skep"
  fi
}

# Creates the cache $1 if it is missing. Other processes that need it wait. Prints why it failed.
train() {
  [ "${SKEP_NO_AOT:-}" != 1 ] && [ ! -s "$caches/$1.aot" ] || return 0
  if ! mkdir -p "$caches" 2>/dev/null || [ ! -w "$caches" ]; then
    say "no start-up cache for the $1: $caches is not writable"
    return 1
  fi
  (
    if command -v flock >/dev/null 2>&1; then flock 9; fi
    [ ! -s "$caches/$1.aot" ] || exit 0
    next=$caches/$1.aot.next
    rm -rf "$next"* # left by an interrupted run
    if [ "$(df -Pk "$caches" | awk 'NR == 2 {print $4}')" -lt 1000000 ]; then
      say "no start-up cache for the $1: less than 1 GB is free in $caches"
      exit 1
    fi
    say "creating the start-up cache for the $1 (once per build)"
    if "train_$1" "$next" >"$caches/$1.train.log" 2>&1 && is_whole "$1" "$next"; then
      mv "$next" "$caches/$1.aot"
    else
      rm -f "$next"*
      say "no start-up cache for the $1 (see $caches/$1.train.log)"
      exit 1
    fi
  ) 9>"$caches/.lock"
}

# Whether the JVM accepts the file $2 as the cache $1. Without this check, an incomplete cache would
# be silently ignored at each start.
is_whole() {
  flags=$(daemon_flags none) classes=$run/skep.jar
  [ "$1" != cli ] || { flags=$(cli_flags) && short_class_path; }
  if [ "$1" = worker ]; then required=-Xshare:on; else required=-XX:AOTMode=on; fi
  # shellcheck disable=SC2086
  "$java" $flags $required "$(cache_option "$1" "$2")" -cp "$classes" -version \
    >>"$caches/$1.train.log" 2>&1
}

# Sets $classes to the class path for which the cache of the CLI is made. Java opens every jar of a
# class path when it looks for a service, so this one has only those that a client needs.
short_class_path() {
  # shellcheck source=/dev/null
  . "${sources:?}/client-libraries.sh"
  classes=$caches/cli.jar
  for library in ${client_libraries:?}; do
    for file in "$run/lib/$library"-[0-9]*.jar; do classes=$classes:$file; done
  done
}

train_cli() {
  "$java" -cp "$run/skep.jar" io.skep.cli.ClientJar "$caches/cli.jar" "$run/skep.jar" \
    "$run"/lib/picocli-[0-9]*.jar || return
  touch -r "$run/skep.jar" "$caches/cli.jar" # a package gives all its files this time
  short_class_path
  mkdir "$1.tools" || return
  # shellcheck disable=SC2046
  env PATH="$1.tools" "$java" $(cli_flags) "-XX:AOTCacheOutput=$1" -cp "$classes" \
    io.skep.cli.CliTraining "$1.tools" || true
  rm -rf "$1.tools"
}

# Linked classes make a failover faster, but the JVM loads all of them at its start.
train_daemon() { train_with "-XX:AOTCacheOutput=$1" StartupCacheTraining; }

# The classes of a CDS archive are loaded on demand, so it can have those for a manager's join too.
# An AOT cache with unlinked classes could as well, but it would lack those of the lambdas.
train_worker() {
  train_with "-XX:DumpLoadedClassList=$1.classes" WorkerTraining "$(cache_flag daemon)"
  # shellcheck disable=SC2046
  "$java" $(daemon_flags none) -Xmx1g -Xshare:dump "-XX:SharedClassListFile=$1.classes" \
    "-XX:SharedArchiveFile=$1" -cp "$run/skep.jar" || return
  rm "$1.classes"
}

train_with() {
  folder=$(mktemp -d "${TMPDIR:-/tmp}/skep-train.XXXXXX")
  # shellcheck disable=SC2046
  "$java" $(daemon_flags none) "$1" -cp "$run/skep.jar" \
    "io.skep.daemon.warmup.$2" "$folder" "${patience:-60}" "${3:-}" || true
  rm -rf "$folder"
}

# Creates the caches in the background of the daemon that calls this. Standard input is a pipe from
# the daemon. It closes when the daemon ends, even after SIGKILL, and then all processes that were
# started here are killed.
make_beside() {
  exec 3<&0
  TMPDIR=$(mktemp -d "${TMPDIR:-/tmp}/skep-caches.XXXXXX")
  export TMPDIR
  nice -n 10 setsid "$home/skep" make-caches when-quiet 3<&- &
  work=$!
  trap '' HUP INT TERM # these signals are meant for the daemon, which may still be stopping
  {
    read -r _ <&3 || true
    kill -KILL "-$work" "$work" 2>/dev/null
  } &
  watch=$!
  status=0
  wait "$work" || status=$?
  kill -KILL "$watch" "-$work" 2>/dev/null || true
  wait "$watch" 2>/dev/null || true
  rm -rf "$TMPDIR"
  return "$status"
}

# Waits for the start of the daemon, and then up to half an hour until the machine is not busy.
wait_for_quiet() {
  patience=1800 # timeout of the training in seconds; long, because it runs at low priority
  # Linux gives each session the same share of the CPU, so a low priority within this session is not
  # enough. If memory runs out, this process should be killed, and not a container.
  { echo 10 >/proc/self/autogroup; } 2>/dev/null || true
  { echo 1000 >/proc/self/oom_score_adj; } 2>/dev/null || true
  sleep 20
  looks=30
  while [ $looks -gt 0 ] && is_busy; do
    looks=$((looks - 1))
    sleep 60
  done
  if [ "$(awk '/^MemAvailable/ {print $2}' /proc/meminfo)" -lt 1000000 ]; then
    say "no start-up cache: less than 1 GB of memory is free"
    return 1
  fi
}

is_busy() {
  read -r load _ </proc/loadavg
  [ "${load%.*}" -ge "$(getconf _NPROCESSORS_ONLN)" ]
}
