# shellcheck shell=sh
# The commands for developers. The launcher includes this file only in a checkout; packages lack it.
: "${home:?}"

checkout_usage() {
  cat <<'USAGE'

In this checkout (see CONTRIBUTING.md):
  test          Run the fast tests; 'test integration' and 'test all' run more.
  test-again    Run test classes again, without a build.
  package       Build the packages.
  simulate      Simulate swarms under a virtual clock, one for each seed.
  fuzz          Fuzz the parsers: 'fuzz [TARGET] [SECONDS]'; see docs/dev/fuzzing.md.
  compare       Run the same stacks on Skep and on Docker Swarm or Compose.
  chaos, chaos-maintenance, chaos-networks
                Inject faults into a swarm of simulated hosts.
  soak          Restart tasks for hours, and fail on a leak: 'soak DIRECTORY MINUTES'.
  try-example, try-package, try-tutorial, try-upgrade, try-upkeep
                Try the example stack, the packages, the tutorial, an upgrade, or a swarm's life.
  try-host      Try the package on an emulated Debian 13 with its own kernel.
  bench, bench-age, bench-cassandra, bench-console, bench-daemon, bench-failover,
  bench-first-minutes, bench-gossip, bench-history, bench-images, bench-journal,
  bench-limits, bench-many-services, bench-migration, bench-network,
  bench-port-ranges, bench-proof, bench-release, bench-revisions, bench-scale,
  bench-volumes, bench-waiting
                Run a benchmark; see docs/dev/benchmarks.md.
USAGE
}

# Prints the main class of the command $1, if it is a program among the tests.
program_of() {
  case $1 in
    bench) echo org.openjdk.jmh.Main ;;
    bench-age) echo io.skep.bench.AgeBench ;;
    bench-cassandra) echo io.skep.multijvm.CassandraBench ;;
    bench-console) echo io.skep.bench.ConsoleBench ;;
    bench-daemon) echo io.skep.bench.DaemonBench ;;
    bench-failover) echo io.skep.multijvm.FailoverBench ;;
    bench-first-minutes) echo io.skep.multijvm.FirstMinutesBench ;;
    bench-gossip) echo io.skep.membership.GossipBench ;;
    bench-history) echo io.skep.bench.HistoryBench ;;
    bench-images) echo io.skep.multijvm.ImageBench ;;
    bench-journal) echo io.skep.journal.bench.JournalBenchmark ;;
    bench-migration) echo io.skep.multijvm.stacks.MigrationBench ;;
    bench-limits) echo io.skep.bench.LimitsBench ;;
    bench-many-services) echo io.skep.agent.network.ManyServicesBench ;;
    bench-network) echo io.skep.multijvm.NetworkBench ;;
    bench-port-ranges) echo io.skep.multijvm.PortRangeBench ;;
    bench-proof) echo io.skep.bench.ProofBench ;;
    bench-release) echo io.skep.multijvm.ReleaseBench ;;
    bench-revisions) echo io.skep.bench.RevisionsBench ;;
    bench-scale) echo io.skep.bench.ScaleBench ;;
    bench-volumes) echo io.skep.multijvm.VolumeMoveBench ;;
    bench-waiting) echo io.skep.multijvm.WaitingBench ;;
    chaos) echo io.skep.multijvm.Chaos ;;
    chaos-maintenance) echo io.skep.multijvm.Maintenance ;;
    chaos-networks) echo io.skep.multijvm.NetworkChaos ;;
    compare) echo io.skep.multijvm.stacks.Compare ;;
    fuzz) echo io.skep.fuzz.Fuzz ;;
    simulate) echo io.skep.simulation.Simulate ;;
    soak) echo io.skep.bench.Soak ;;
    try-example) echo io.skep.multijvm.ExampleStack ;;
    try-host) echo io.skep.multijvm.host.TryHost ;;
    try-tutorial) echo io.skep.multijvm.tutorial.TryTutorial ;;
    try-upkeep) echo io.skep.multijvm.tutorial.TryUpkeep ;;
    try-upgrade) echo io.skep.multijvm.Upgrade ;;
  esac
}

is_checkout_command() {
  case $1 in
    test | test-again | package | try-package) ;;
    *) [ -n "$(program_of "$1")" ] ;;
  esac
}

# Answers a request for help on the command $1, or on all, unless the built program has to.
checkout_help() {
  case ${1:-} in
    test | package | compare | bench | chaos* | try-example | try-host) ;; # these have help of their own
    '')
      ! must_build || {
        cat <<'USAGE'
Usage: skep COMMAND

Skep is not built yet; the first command builds it. docs/reference/commands.md
describes all commands, and 'skep help' lists them after the build.

  setup         Make a swarm of hosts over SSH.
  quickstart    Create a swarm of one node with a sample service.
  daemon        Run the daemon in the foreground.
USAGE
        checkout_usage
        exit
      }
      ;;
    *) ! is_checkout_command "$1" || { checkout_usage && exit; } ;;
  esac
}

run_checkout_command() {
  name=$1
  shift
  case $name in
    test)
      # shellcheck source=/dev/null
      . "$home/.ci/tiers.sh"
      run_tests "$@"
      ;;
    test-again)
      # shellcheck source=/dev/null
      . "$home/.ci/tiers.sh"
      test_again "$@"
      ;;
    package)
      # shellcheck source=/dev/null
      . "$home/deploy/package/package.sh"
      package "$@"
      ;;
    try-package)
      want_fresh_machines
      install_missing
      exec "$home/deploy/package/try.sh" "$@"
      ;;
    *) run_program "$name" "$@" ;;
  esac
}

want_apt_repository() {
  want gpg gpg
  want gpg-agent gpg-agent
  want apt-ftparchive apt-utils
}

want_fresh_machines() {
  want mmdebstrap mmdebstrap
  want systemd-nspawn systemd-container
}

want_virtual_machines() {
  want apt-ftparchive apt-utils
  want mmdebstrap mmdebstrap
  want mkfs.ext4 e2fsprogs
  want qemu-system-x86_64 qemu-system-x86
  want dnsmasq dnsmasq-base
  want ssh openssh-client
  want socat socat
}

# Builds up to the phase in the arguments, and writes the tests' class path to a file.
build_with_tests() {
  maven -q -DskipTests "$@" dependency:build-classpath \
    -Dmdep.outputFile=target/bench.classpath -Dmdep.includeScope=test
}

# The daemons of tests use the jar only if it is newer than all classes. A jar with a new time
# needs new start-up caches, so it is touched only if necessary.
mark_jar_current() {
  [ -z "$(find "$home/target/classes" -type f -newer "$home/target/skep.jar" 2>/dev/null)" ] ||
    touch "$home/target/skep.jar"
}

run_program() {
  name=$1 program=$(program_of "$1")
  shift
  case $name in
    bench-volumes)
      want_tests
      want rsync rsync
      want ssh openssh-client
      want sshd openssh-server
      install_missing
      ;;
    compare | try-host | try-tutorial | try-upkeep)
      want_build
      want_engine
      want busybox busybox
      want curl curl
      case "$name $*" in
        try-host*) want_virtual_machines ;;
        *--emulated*) want_virtual_machines && want_fresh_machines ;;
        *--package* | try-*) want_fresh_machines ;;
      esac
      if [ "$name" = try-tutorial ] || [ "$name" = try-upkeep ]; then
        want_apt_repository
        want docker-registry docker-registry
        want sshd openssh-server
        want openssl openssl
        want pebble pebble
      fi
      install_missing
      ;;
  esac
  find_java
  : "${java:?}"
  case $program in
    io.skep.multijvm.*) phase='-Dquick package' ;;
    *.Fuzz) phase='-Dquick test-compile' ;;
    *) phase=test-compile ;;
  esac
  # shellcheck disable=SC2086 # several words
  [ "${SKEP_NO_BUILD:-}" = 1 ] || build_with_tests $phase
  set -- -cp "$home/target/classes:$home/target/test-classes:$(cat "$home/target/bench.classpath")" "$program" "$@"
  native='--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow'
  # shellcheck disable=SC2016,SC2046,SC2086 # lists of options, and a script for the inner shell
  case $program in
    *.jmh.*) exec "$java" $(daemon_flags manager) "$@" ;;
    *.Simulate) exec "$java" -Xmx2g -XX:+UseParallelGC -XX:+UseCompactObjectHeaders "$@" ;;
    *.Fuzz) cd "$home" && exec "$java" -Xmx256m -XX:+UseSerialGC $native "$@" ;;
    *.DaemonBench) exec "$java" -Xmx512m "$@" ;;
    *.JournalBenchmark) exec "$java" $native "$@" ;;
    io.skep.multijvm.*)
      [ "${SKEP_NO_BUILD:-}" = 1 ] || mark_jar_current
      cd "$home" || exit 1
      # An emulated machine is slow.
      case "$name $*" in try-host* | *--emulated) set -- -Dskep.test.timeout=600 "$@" ;; esac
      exec "$java" --enable-native-access=ALL-UNNAMED -Xmx512m -XX:+UseSerialGC "$@"
      ;;
    *.ManyServicesBench) # with the files of a node under a /run of its own
      exec unshare --net --mount sh -c 'mount -t tmpfs tmpfs /run && ip link set lo up && exec "$@"' bench \
        "$java" $native -XX:+UseCompactObjectHeaders -XX:+UseParallelGC -Xmx4g "$@"
      ;;
    *) # in a network namespace of its own
      exec unshare --net sh -c 'ip link set lo up && exec "$@"' bench \
        "$java" $native -XX:+UseCompactObjectHeaders -XX:+UseParallelGC -Xmx6g -Xss512k \
        "-Dskep.daemon-flags=$(daemon_flags manager)" "$@"
      ;;
  esac
}
