# The JVM's start-up caches in the folder $caches: daemon.jsa and cli.aot. Without them, Skep starts
# slower. A daemon without a cache has it created in the background, after it is ready.

# Prints the path of the cache $1, which is daemon or cli.
cache_file() {
  if [ "$1" = cli ]; then echo "$caches/cli.aot"; else echo "$caches/daemon.jsa"; fi
}

# Prints the JVM option that uses the file $2 as the cache $1.
cache_option() {
  if [ "$1" = cli ]; then echo "-XX:AOTCache=$2"; else echo "-XX:SharedArchiveFile=$2"; fi
}

lacks_cache() { [ "${SKEP_NO_AOT:-}" != 1 ] && [ ! -s "$(cache_file "$1")" ]; }

# Prints the JVM option that uses the cache $1, if the cache exists.
cache_flag() {
  [ "${SKEP_NO_AOT:-}" = 1 ] || lacks_cache "$1" || cache_option "$1" "$(cache_file "$1")"
}

# If a cache is missing, prints the JVM option that tells the daemon how to call this launcher.
maker_flag() {
  if lacks_cache daemon || lacks_cache cli; then echo "-Dskep.launcher=$home/skep"; fi
}

# Creates the cache $1 if it is missing. Other processes that need it wait. Prints why it failed.
train() {
  lacks_cache "$1" || return 0
  if ! mkdir -p "$caches" 2>/dev/null || [ ! -w "$caches" ]; then
    say "no start-up cache for the $1: $caches is not writable"
    return 1
  fi
  (
    if command -v flock >/dev/null 2>&1; then flock 9; fi
    lacks_cache "$1" || exit 0
    next=$(cache_file "$1").next
    rm -rf "$next"* # left by an interrupted run
    if [ "$(df -Pk "$caches" | awk 'NR == 2 {print $4}')" -lt 1000000 ]; then
      say "no start-up cache for the $1: less than 1 GB is free in $caches"
      exit 1
    fi
    say "creating the start-up cache for the $1 (once per build)"
    if "train_$1" "$next" >"$caches/$1.train.log" 2>&1 && is_whole "$1" "$next"; then
      mv "$next" "$(cache_file "$1")"
    else
      rm -rf "$next"*
      say "no start-up cache for the $1 (see $caches/$1.train.log)"
      exit 1
    fi
  ) 9>"$caches/.lock"
}

# Whether the JVM accepts the file $2 as the cache $1. Without this check, an incomplete cache would
# be silently ignored at each start.
is_whole() {
  flags="$(daemon_flags none) -Xshare:on" classes=$run/skep.jar
  [ "$1" != cli ] || { flags="$(cli_flags) -XX:AOTMode=on" && short_class_path; }
  # shellcheck disable=SC2086
  "$java" $flags "$(cache_option "$1" "$2")" -cp "$classes" -version \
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

# The daemon's cache is a CDS archive, whose classes are loaded on demand, so that one file suits
# all roles. An AOT cache either loads all its classes at the start, or lacks those of the lambdas.
train_daemon() {
  folder=$(mktemp -d "${TMPDIR:-/tmp}/skep-train.XXXXXX")
  # shellcheck disable=SC2046
  "$java" $(daemon_flags none) "-XX:DumpLoadedClassList=$1.classes" -cp "$run/skep.jar" \
    io.skep.daemon.warmup.StartupCacheTraining "$folder" "${patience:-60}" || true
  rm -rf "$folder"
  # shellcheck disable=SC2046
  "$java" $(daemon_flags none) -Xshare:dump "-XX:SharedClassListFile=$1.classes" \
    "-XX:SharedArchiveFile=$1" -cp "$run/skep.jar" && rm "$1.classes"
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
