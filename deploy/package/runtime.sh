# shellcheck shell=sh
# The Java runtime of the packages. It is linked from this machine's JDK if possible, and otherwise
# from the modules of Debian's JDK for the packages' architecture.
: "${home:?}" "${need:?}" "${arch:?}" "${host_arch:?}" "${modules:?}" "${toolchain:?}"

# Sets jmods to the directory with the runtime's modules, or to nothing if jlink needs none.
choose_runtime() {
  [ -x "${java_home:?}/bin/jlink" ] || get_jdk
  jmods=
  if [ "$arch" = "$host_arch" ] && [ -d "$java_home/jmods" ]; then
    jmods=$java_home/jmods
  elif [ "$arch" != "$host_arch" ] || ! "$java_home/bin/jlink" --help | grep -q 'run-time image enabled'; then
    fetch_tool "jmods_$arch" "the Java runtime for $arch" || exit 1
    jmods=$toolchain/jmods_$arch/jmods
  fi
}

fetch_jmods_amd64() { fetch_jmods; }

fetch_jmods_arm64() { fetch_jmods; }

fetch_jmods() {
  command -v apt-get >/dev/null 2>&1 || die "the Java runtime for $arch comes from Debian, and this system has no apt-get"
  say "downloading the Java runtime for $arch with apt into $toolchain"
  apt_prepare "${into:?}.download" "$arch" "${jdk_suite:?}"
  apt_unpack "$into" "openjdk-$need-jdk-headless"
  # shellcheck disable=SC2034 # for fetch_tool
  made=$into/usr/lib/jvm/java-$need-openjdk-$arch
}

link_runtime() {
  set -- --add-modules "$modules" --no-header-files --no-man-pages --output "${tree:?}/runtime"
  [ -z "$jmods" ] || set -- "$@" --module-path "$jmods"
  # Debian's modules have 650 MB of debugging symbols. Of java.desktop, the libraries use only
  # java.beans, which has no native code.
  set -- "$@" '--exclude-files=**.debuginfo,/java.desktop/lib/**'
  "$java_home/bin/jlink" "$@" >&2
}

runtime_runs_here() {
  [ "$arch" = "$host_arch" ] && "$tree/runtime/bin/java" -version >/dev/null 2>&1 && return
  say "the packages' runtime does not run on this machine, so they get no start-up caches"
  return 1
}

# Prints the oldest version of the C library with which the runtime works.
runtime_glibc() {
  grep -rhaoE 'GLIBC_2\.[0-9]+' "$tree/runtime/bin" "$tree/runtime/lib" --exclude=modules | cut -d _ -f 2 | sort -uV | tail -n 1
}
