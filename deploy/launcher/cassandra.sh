# shellcheck shell=sh
# The Cassandra of "skep quickstart --journal cassandra": one node on loopback, without passwords,
# in the folder "cassandra" of the data directory. Its libraries come from Maven Central.
: "${sources:?}" "${toolchain:?}"

# Sets the paths. The ports are not Cassandra's usual ones, so that no other server is taken for it.
cassandra_paths() {
  cassandra_dir=$(realpath -m "${data_dir:?}/cassandra")
  cassandra_settings=$cassandra_dir/skep.conf
  cassandra_log=$cassandra_dir/cassandra.log
  cassandra_pid_file=${pid_file:?}.cassandra
  cassandra_port=19042 cassandra_storage_port=17000
  cassandra_version=$(sed -n '/cassandra-all/{n;s/.*<version>\(.*\)<.*/\1/p;}' "$sources/cassandra/pom.xml")
  cassandra_libraries=$toolchain/cassandra-$cassandra_version
}

# Sets java17. Cassandra 5 does not run on later versions.
look_for_java17() {
  while IFS= read -r folder; do
    java17=$folder/bin/java
    [ "$(major_of "$folder")" != 17 ] || return 0
  done <<EOF
${JAVA17_HOME:-/nonexistent}
$toolchain/jdk17/lib/jvm
$(java_folders)
EOF
  return 1
}

can_install() { is_root && command -v apt-get >/dev/null 2>&1; }

# Adds the packages that are missing and can be installed.
want_cassandra() {
  can_install || return 0
  [ -d "$cassandra_libraries" ] || want mvn maven
  look_for_java17 || missing="$missing openjdk-17-jre-headless"
}

require_download() {
  [ "${SKEP_NO_DOWNLOAD:-}" != 1 ] || die "$1 is missing, and SKEP_NO_DOWNLOAD=1 prevents its download"
  mkdir -p "$toolchain"
}

find_java17() {
  ! look_for_java17 || return 0
  client=$(command -v micromamba || command -v mamba || command -v conda) ||
    die "Cassandra needs Java 17: install it, set JAVA17_HOME to one, or put micromamba on the PATH"
  require_download "Java 17"
  step "downloading Java 17 from conda-forge into $toolchain"
  if ! "$client" create --quiet --yes --prefix "$toolchain/jdk17" --override-channels \
    --channel conda-forge openjdk=17 >&2 || ! look_for_java17; then
    rm -rf "$toolchain/jdk17"
    die "$client could not get Java 17, which Cassandra needs; JAVA17_HOME may name one"
  fi
}

# The folder is renamed last, so an interrupted download is never used.
fetch_cassandra() {
  [ ! -d "$cassandra_libraries" ] || return 0
  require_download "Cassandra $cassandra_version"
  if ! command -v mvn >/dev/null 2>&1; then
    is_checkout || die "Maven is needed to download Cassandra: install the package maven"
    get_maven
  fi
  step "downloading Cassandra $cassandra_version from Maven Central into $toolchain"
  part=$(mktemp -d "$cassandra_libraries.XXXXXX")
  if ! JAVA_HOME=${java17%/bin/java} mvn -B -q -f "$sources/cassandra/pom.xml" \
    dependency:copy-dependencies -DincludeScope=runtime -DoutputDirectory="$part" >&2; then
    rm -rf "$part"
    die "Maven could not download Cassandra; its messages are above"
  fi
  mv -T "$part" "$cassandra_libraries" 2>/dev/null || rm -rf "$part"
}

write_cassandra_files() {
  cat >"$cassandra_dir/cassandra.yaml" <<EOF
cluster_name: skep-quickstart
num_tokens: 1
partitioner: org.apache.cassandra.dht.Murmur3Partitioner
endpoint_snitch: SimpleSnitch
seed_provider:
  - class_name: org.apache.cassandra.locator.SimpleSeedProvider
    parameters:
      - seeds: "127.0.0.1:$cassandra_storage_port"
listen_address: 127.0.0.1
rpc_address: 127.0.0.1
storage_port: $cassandra_storage_port
native_transport_port: $cassandra_port
commitlog_sync: batch
EOF
  cat >"$cassandra_settings" <<EOF
skep.journal = cassandra
skep.cassandra {
  contact-points = ["127.0.0.1:$cassandra_port"]
  create-schema = on
  replication-factor = 1
  require-sync = on
}
EOF
}

# Sets cassandra_pid, if the process is still the one that was started.
cassandra_runs() {
  [ -r "$cassandra_pid_file" ] || return 1
  cassandra_pid=$(cat "$cassandra_pid_file")
  grep -qa CassandraDaemon "/proc/$cassandra_pid/cmdline" 2>/dev/null
}

cassandra_listens() { grep -qs 'Starting listening for CQL clients' "$cassandra_log"; }

cassandra_listens_or_died() { cassandra_listens || ! kill -0 "$cassandra_pid" 2>/dev/null; }

# shellcheck disable=SC2016 # on_failure expands its command later
start_cassandra() {
  if cassandra_runs; then
    step "Cassandra is running already"
    return
  fi
  find_java17
  fetch_cassandra
  step "starting Cassandra at 127.0.0.1:$cassandra_port (log: $cassandra_log)"
  make_folders
  if [ ! -f "$cassandra_settings" ]; then
    [ -d "$cassandra_dir" ] || on_failure 'rm -rf "$cassandra_dir"'
    mkdir -p "$cassandra_dir"
    write_cassandra_files
  fi
  : >"$cassandra_log"
  (
    cd "$cassandra_dir" || exit 1
    exec setsid "$java17" "@$sources/cassandra/jvm.options" -cp "$cassandra_libraries/*" \
      -Dcassandra.config=file:///proc/self/cwd/cassandra.yaml -Dcassandra.storagedir=. \
      -Dlogback.configurationFile="$sources/cassandra/logback.xml" \
      org.apache.cassandra.service.CassandraDaemon
  ) >>"$cassandra_log" 2>&1 </dev/null &
  cassandra_pid=$!
  echo "$cassandra_pid" >"$cassandra_pid_file"
  on_failure '(stop_cassandra); rm -f "$cassandra_pid_file"'
  wait_for 300 cassandra_listens_or_died || true
  if ! cassandra_listens; then
    tail -n 20 "$cassandra_log" >&2
    die "Cassandra did not start; the end of its log is above"
  fi
}

cassandra_ended() { ! cassandra_runs; }

stop_cassandra() {
  if cassandra_runs; then
    kill -TERM "$cassandra_pid"
    wait_for 120 cassandra_ended || die "Cassandra (pid $cassandra_pid) did not stop within 120 s"
  fi
  rm -f "$cassandra_pid_file"
}
