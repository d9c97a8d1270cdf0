# shellcheck shell=sh
# "skep test": builds, and runs a tier of the tests or a share of it. The launcher includes this file.
: "${home:?}"

# The commits of all releases. The exhaustive tier upgrades from each.
releases='72945a4e 3278b6cb 83e38dd4 13be9469'

# The JUnit tags of the fast tier. The class io.skep.tiers.Tier has those of all tiers.
fast_tags='!(engine|cassandra|integration|exhaustive)'

test_usage() {
  cat <<'EOF'
Usage: skep test [TIER] [--part K/N] [--list] [MAVEN OPTION...]
       skep test oldest --minutes N [--list] [MAVEN OPTION...]
       skep test ledger

  (no tier)     unit tests, simulation, a smoke test and the checks of changed files; needs no root
  checks        only format, linters and the checks of the compiler, for all files
  integration   engines, Raft, Cassandra, browser, several hosts and some chaos faults
  exhaustive    all other faults, stacks and seeds, a second engine, packages and upgrades
  all           all of these
  ci            the checks of changed files and the first two tiers; --part divides only the long classes
  oldest        the exhaustive jobs that passed longest ago, for about N minutes
  ledger        lists the exhaustive jobs that have not passed on this code, and fails if there are any

  --part K/N    runs the Kth of N shares of about equal time, which together are the whole
  --list        prints what would run, with the seconds that each piece is expected to take
  -Dtest=CLASS  runs this class, whatever its tier is
  -Dquick       leaves out what "checks" does
  -Pcoverage    writes a coverage report to target/site/jacoco
EOF
}

run_tests() {
  tier=fast part='' minutes='' is_listing=false goal=''
  case ${1:-} in
    checks | integration | exhaustive | all | ci | oldest | ledger) tier=$1 && shift ;;
    '' | -*) ;;
    *:* | clean | compile | test-compile | test | package | verify | install | site) goal=$1 && shift ;;
    *) die "tier: $1 (expected: checks, integration, exhaustive, all, ci, oldest or ledger; see 'skep test --help')" ;;
  esac
  # Leaves only Maven's options in "$@".
  left=$#
  while [ $left -gt 0 ]; do
    argument=$1 && shift && left=$((left - 1))
    case $argument in
      -h | --help) test_usage && exit 0 ;;
      --list) is_listing=true ;;
      --part=* | --minutes=*) set_option "${argument%%=*}" "${argument#*=}" ;;
      --part | --minutes)
        [ $left -gt 0 ] || set_option "$argument" ''
        set_option "$argument" "$1" && shift && left=$((left - 1))
        ;;
      *) set -- "$@" "$argument" ;;
    esac
  done
  case " $* " in *" -Dtest="* | *" -Dgroups="*) tier=chosen ;; esac
  case $tier:$minutes:$part in
    oldest:?*:) ;;
    oldest:*) die "oldest needs --minutes N, and takes no --part" ;;
    *:?*:*) die "--minutes needs the tier oldest, and no -Dtest or -Dgroups" ;;
  esac
  case $tier in
    fast | checks | chosen | ledger)
      if [ -n "$part" ] || $is_listing; then
        die "--part and --list need the tier integration, exhaustive, all, ci or oldest as the first argument, and no -Dtest or -Dgroups"
      fi
      ;;
  esac

  install_for_tier
  find_java
  # Several Mavens run at once, so none may continue a download of another.
  export MAVEN_OPTS="${MAVEN_OPTS:-} -XX:TieredStopAtLevel=1 -Daether.connector.resumeDownloads=false"
  [ -z "$goal" ] || maven --no-transfer-progress "$goal" "$@"
  if [ "$tier" = checks ]; then
    run_checks "$@"
  elif [ "$tier" = ledger ]; then
    build_with_tests "$@" -Dquick test-compile >&2
    run_planner Ledger 9999
  elif $is_listing; then
    build_with_tests "$@" -Dquick test-compile >&2
    print_plan
  else
    run_tier "$@"
  fi
}

set_option() {
  if [ "$1" = --minutes ]; then
    minutes=$2
    case $minutes in [1-9] | [1-9][0-9] | [1-9][0-9][0-9] | [1-9][0-9][0-9][0-9]) return 0 ;; esac
    die "--minutes: '$minutes' (expected: a whole number from 1 to 9999)"
  fi
  part=$2
  case $part in
    [1-9]/[1-9] | [1-9]/[1-9][0-9] | [1-9][0-9]/[1-9][0-9]) [ "${part%/*}" -gt "${part#*/}" ] || return 0 ;;
  esac
  die "--part: '$part' (expected: K/N with 1 <= K <= N <= 99, for example 2/5)"
}

install_for_tier() {
  if $is_listing || [ "$tier" = ledger ]; then
    want_build
    install_missing
    return
  fi
  if [ "$tier" = fast ] || [ "$tier" = checks ]; then want_build; else want_tests; fi
  if is_root; then
    want shellcheck shellcheck
    if [ "$tier" != fast ] && [ "$tier" != checks ]; then
      want_apt_repository
      want rclone rclone
      want fusermount3 fuse3
      want curl curl
      want git git
    fi
    if [ "$tier" = exhaustive ] || [ "$tier" = all ] || [ "$tier" = oldest ] || [ "$tier" = ci ]; then
      want sshd openssh-server
      want dnsmasq dnsmasq-base
      want openssl openssl
      want pebble pebble
      [ -x /usr/bin/docker-compose ] || missing="${missing:-} docker-compose"
      want cc gcc
      want asciidoctor asciidoctor
      want zip zip
      want unzip unzip
      want_fresh_machines
      want_virtual_machines
    fi
  fi
  install_missing
}

# With SKEP_CHECK_SINCE, checks only what differs from that commit, and the source that names it.
run_checks() {
  status=0 directory=checks changed=pom.xml
  [ -z "${SKEP_CHECK_SINCE:-}" ] || changed=$(changed_since "$SKEP_CHECK_SINCE") || changed=pom.xml
  ! echo "$changed" | grep -qvE '^$|\.(java|md)$' || "$home/.ci/lint" || status=1
  if ! echo "$changed" | grep -qx pom.xml; then
    names=$(echo "$changed" | print_classes)
    [ -n "$names" ] || return "$status"
    names=$({ echo "$changed" && grep -rlwE "$names" "$home/src/main/java"; } | print_classes)
    # Maven compiles only after a change, so the directory of an earlier check must not be used.
    directory=checks-of-changes
    rm -rf "$home/target/checks-of-changes"
    # Error Prone's patterns have no negation, so this names each file that it skips.
    others=$(find "$home/src" "$home/multi-jvm-tests" -name '*.java' | grep -vE "/($names)[.]java" | print_classes)
    set -- "-DspotlessFiles=.*/($names)[.]java" "-Derror.prone.skip=.*/(generated-test-sources/.*|$others)[.]java" "$@"
  fi
  # With -q, Maven would hide the warnings for which the compiler fails.
  maven -Dorg.slf4j.simpleLogger.defaultLogLevel=warn --no-transfer-progress \
    "-Dskep.build.directory=$home/target/$directory" spotless:check test-compile "$@" || status=1
  [ "$status" != 0 ] || echo "format and the checks of the compiler pass"
  return "$status"
}

# Prints the names of the Java files in the input as a regular expression.
print_classes() {
  sed -n 's|.*/\([A-Za-z0-9_-]*\)\.java$|\1|p' | sort -u | paste -sd '|' -
}

changed_since() {
  git -C "$home" diff --name-only "$1" -- && git -C "$home" ls-files --others --exclude-standard
}

# Runs a class of io.skep.tiers, with the steps after its arguments.
run_planner() {
  class=$1 && shift
  # An entry of the ledger counts only if the checkout has its commit.
  if [ "$class" = Ledger ] && [ "$(git -C "$home" rev-parse --is-shallow-repository)" = true ]; then
    git -C "$home" fetch -q --unshallow || true
  fi
  steps='checks package apt tutorial tutorial-emulated upkeep compare host-networkd host-networkmanager'
  for release in $releases; do steps="$steps upgrade-$release"; done
  # shellcheck disable=SC2086 # one word for each step
  (cd "$home" && "${java:?}" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-StackTraceInThrowable \
    -cp "target/classes:target/test-classes:$(cat target/bench.classpath)" \
    "io.skep.tiers.$class" "$@" $steps)
}

# Prints the jobs of the tier, in the form that .ci/jobs reads.
print_jobs() {
  run_planner Plan "$tier" "${minutes:-${part:-1/1}}"
}

# Prints the commit that is checked out, unless a file other than documentation differs from it.
print_clean_commit() {
  changes=$(git -C "$home" status --porcelain -- . ':!docs' ':!*.md' ':!.ci/ledger' ':!.ci/times' 2>/dev/null) || return 0
  [ -n "$changes" ] || git -C "$home" rev-parse --short=12 HEAD
}

# Enters the exhaustive jobs that have passed into the ledger, under the commit $1.
update_ledger() {
  [ -s "$reports/passed" ] || return 0
  if [ -z "$1" ]; then
    echo "the ledger is unchanged: it takes only runs of committed files, without options for Maven"
    return
  fi
  sed "s/^/$1 /" "$reports/passed" | LC_ALL=C sort -suk2 -o "$home/.ci/ledger" - "$home/.ci/ledger"
  echo "entered $(wc -l <"$reports/passed") jobs into .ci/ledger; commit that file"
}

# Prints the oldest entries of the ledger. Only a release fails for them.
check_ledger() {
  echo "The oldest entries of the ledger:"
  run_planner Ledger 10 || grep -m 1 '^## ' "$home/CHANGELOG.md" | grep -qF '(not released)' ||
    { echo "a release needs all of them, and the newest version in CHANGELOG.md is a release" && false; }
}

print_plan() {
  plan=$(print_jobs)
  echo "$plan" | awk 'NF { sum += $1; gsub(",", "\n          ", $4); printf "%6d s  %s\n", $1, $4 }
    END { printf "%6d s  in all; up to four jobs run at once\n", sum }'
}

run_tier() {
  reports=$home/target/surefire-reports
  rm -rf "$reports"
  mkdir -p "$reports"
  # An option can make a test do less.
  case $* in '' | -Dquick) commit=$(print_clean_commit) ;; *) commit='' ;; esac
  case "$tier $* " in
    *" -Dquick "* | integration* | exhaustive* | all* | oldest* | chosen*) checking='' ;;
    *) start_checks "$@" ;;
  esac
  echo "building"
  build_with_tests "$@" -Dquick package
  mark_jar_current
  [ "$tier" = fast ] || get_engine_and_compose

  status=0
  case $tier in
    fast) run_fast "$@" || status=1 ;;
    chosen) surefire "$@" || status=1 ;;
    *)
      print_jobs >"$reports/jobs"
      case " $* " in *" -Dquick "*) sed -i '/ step:checks /d' "$reports/jobs" ;; esac
      [ "$tier" != oldest ] || [ -s "$reports/jobs" ] || { echo "all jobs have passed on this code" && return; }
      ! grep -qE ' step:(package|apt|tutorial[a-z-]*|upkeep|compare|host-[a-z]*) ' "$reports/jobs" ||
        maven -q -Ppackage cyclonedx:makeBom@default dependency:copy@generator-of-manual-pages || status=1
      ! grep -q '^[0-9]* host fast ' "$reports/jobs" || run_fast "$@" || status=1
      sed -i '/^[0-9]* host fast /d' "$reports/jobs"
      # Otherwise the first tests would wait for the caches, and be timed with them.
      SKEP_NO_BUILD=1 "$home/skep" make-caches || true
      "$home/.ci/jobs" "$reports" "$@" || status=1
      update_ledger "$commit"
      ;;
  esac
  case " $* " in *" -Pcoverage "*) maven -q "$@" jacoco:report@report || status=1 ;; esac
  if [ -n "$checking" ]; then
    wait "$checking" || { status=1 && echo "the checks failed:"; }
    checking=''
    cat "$reports/checks.log"
  fi
  case $tier in
    fast)
      [ -z "${since:-}" ] || echo "left out: the checks of files that are as in commit $since; run './skep test checks'"
      echo "left out: engines, Raft, Cassandra, browser, several hosts and slow classes; run './skep test integration'"
      ;;
    ci) check_ledger || status=1 ;;
    integration) echo "left out: most faults, stacks and seeds, packages and upgrades; run './skep test exhaustive'" ;;
  esac
  "$home/.ci/report" || status=1
  return "$status"
}

# The checks keep one core busy for minutes, so they run beside the build and the tests. The fast tier
# checks only what differs from the default branch of the remote repository, as CI has checked the rest.
# CI checks what differs from the commit at which the ledger has the checks of all files.
start_checks() {
  since=''
  if [ "$tier" = fast ]; then
    since=$({ git -C "$home" merge-base HEAD origin/HEAD || git -C "$home" rev-parse HEAD; } 2>/dev/null | cut -c 1-12)
  elif [ "$tier" = ci ]; then
    since=$(awk '$2 == "step:checks" { print $1; exit }' "$home/.ci/ledger")
  fi
  # "timeout" passes a signal on to all processes that it has started.
  SKEP_CHECK_SINCE=$since JAVA_HOME=${java_home:?} timeout 0 "$home/skep" test checks "$@" \
    </dev/null >"$reports/checks.log" 2>&1 &
  checking=$!
  trap '[ -z "$checking" ] || kill "$checking" 2>/dev/null' EXIT
  trap 'exit 130' INT TERM
}

get_engine_and_compose() {
  "$home/.ci/modern-engine" "$home/target/modern-engine" >/dev/null || [ -z "${CI:-}" ] ||
    die "CI needs the current Docker Engine"
  [ "$tier" = chosen ] || ! command -v micromamba >/dev/null ||
    "$home/.ci/compose-tools" "$home/target/compose-tools" ||
    die "Docker Compose could not be installed from conda-forge"
}

run_fast() {
  began=$(date +%s) fast_status=0
  [ "$tier" = fast ] && seeds=24 || seeds=100
  surefire "-Dgroups=$fast_tags" "-Dskep.simulation.seeds=$seeds" "$@" || fast_status=1
  echo "the fast tier took $(($(date +%s) - began)) s"
  return "$fast_status"
}

# Runs tests of the last build.
surefire() {
  case " $* " in *" -Pcoverage "*) set -- "$@" jacoco:prepare-agent@record ;; esac
  maven --no-transfer-progress "-Dskep.test.tmpdir=${TMPDIR:-/tmp}" -Dquick "$@" surefire:test
}

test_again() {
  [ $# -ge 1 ] || die "usage: skep test-again CLASS[,CLASS...] [modern-engine] [MAVEN OPTION...]"
  classes=$1 && shift
  if [ "${1:-}" = modern-engine ]; then
    shift
    SKEP_TEST_ENGINE=$("$home/.ci/modern-engine" "$home/target/modern-engine")
    export SKEP_TEST_ENGINE
    set -- -Dsurefire.reportNameSuffix=modern-engine "$@"
  fi
  find_java
  surefire "-Dtest=$classes" "$@"
}
