# shellcheck shell=sh
# "skep test": runs one tier of the tests. The launcher includes this file.
: "${home:?}"

# The commits of all releases, from which "all" upgrades.
releases='72945a4e 3278b6cb 83e38dd4'

# The JUnit tags that keep a test out of the fast tier, besides "exhaustive".
heavy='engine | cassandra | integration'

test_usage() {
  cat <<'EOF'
Usage: skep test [checks | integration | all] [MAVEN OPTION...]

  (no tier)     format, linters, unit tests, simulation and a smoke test; needs no root
  checks        only format, linters and the checks of the compiler
  integration   engines, Raft, Cassandra, browser, several hosts and some chaos faults
  all           both of these and the exhaustive tests, on two engines; packages and upgrades

  -Dtest=CLASS  runs this class, whatever its tier is
  -Dquick       leaves out what "checks" does
  -Pcoverage    writes a coverage report to target/site/jacoco
EOF
}

run_tests() {
  tier=fast
  case ${1:-} in
    checks | integration | all) tier=$1 && shift ;;
    -h | --help) test_usage && exit 0 ;;
    '' | -* | *:* | clean | compile | test-compile | test | package | verify | install | site) ;;
    *) die "tier: $1 (expected: checks, integration or all; see 'skep test --help')" ;;
  esac
  case " $* " in *" -Dtest="* | *" -Dgroups="*) tier=chosen ;; esac
  case $tier in fast | checks) want_build ;; *) want_tests ;; esac
  if is_root; then
    [ "$tier" != all ] || want sshd openssh-server
    [ "$tier" != all ] || want dnsmasq dnsmasq-base
    [ "$tier" != all ] || want docker-compose docker-compose
    want shellcheck shellcheck
    want npm npm
  fi
  install_missing
  find_java
  rm -rf "$home/target/surefire-reports"

  linted=
  case "$tier $* " in
    *" -Dquick "*) ;;
    fast* | checks* | all*)
      linted=$("$home/.ci/lint" 2>&1) || die "the linters failed:
$linted"
      ;;
  esac
  if [ "$tier" = checks ]; then
    echo "$linted"
    maven --no-transfer-progress spotless:check test-compile "$@"
    return
  fi
  if [ "$tier" != fast ] && modern=$("$home/.ci/modern-engine" "$home/target/modern-engine"); then
    set -- "-Dskep.modern.engine=$modern" "$@"
  elif [ "$tier" != fast ] && [ -n "${CI:-}" ]; then
    die "CI needs the current Docker Engine"
  fi
  case $tier in
    integration | all)
      ! command -v micromamba >/dev/null || "$home/.ci/compose-tools" "$home/target/compose-tools" ||
        die "Docker Compose could not be installed from conda-forge"
      ;;
  esac
  case $tier in
    fast) set -- "-Dgroups=!($heavy | exhaustive)" -Dskep.simulation.seeds=200 "$@" ;;
    # These wait for clocks and processes so much that two cores serve three JVMs.
    integration) set -- "-Dgroups=($heavy) & !exhaustive" -Dskep.crashes=6 -Dskep.test.jvms=3 "$@" ;;
  esac

  status=0
  maven --no-transfer-progress "-Djava.io.tmpdir=${TMPDIR:-/tmp}" spotless:check verify "$@" || status=$?
  "$home/.ci/report" || status=1
  [ -z "$linted" ] || echo "$linted"
  case $tier in
    fast) echo "left out: engines, Raft, Cassandra, browser and several hosts; run './skep test integration'" ;;
    all) [ "$status" != 0 ] || try_releases ;;
  esac
  case $tier in
    fast | integration)
      echo "left out: most chaos faults, seeds and stacks, planted defects, packages and upgrades; run './skep test all'"
      ;;
  esac
  return "$status"
}

try_releases() {
  is_root || die "the tests of packages and upgrades need root"
  for release in $releases; do
    old=$home/target/releases/$release
    if [ ! -f "$old/skep" ]; then
      mkdir -p "$old"
      git -C "$home" archive "$release" | tar -x -C "$old"
    fi
    "$old/skep" --version # builds it
    "$home/skep" try-upgrade "$old/skep"
  done
  "$home/skep" package tar deb image
  "$home/skep" try-package
  "$home/skep" try-tutorial
  "$home/skep" compare --package
}
