# shellcheck shell=sh
# Gets a JDK and Maven for a checkout on a system that lacks them. Both go into the user's cache
# directory; nothing is installed, and root is not needed.
: "${need:?}" "${home:?}" "${toolchain:?}"

# The first Debian that has the JDK.
jdk_suite=trixie jdk_suite_version=13
maven_version=3.10.3
maven_sha512=7d3df2acfb4fd2a6e0e2bd19509e336484cc7c205e6c26bdba4cf5656a6513ee64d97e8de0350eb484b8e905c9b4b0058b9a14086293fed788599b593a3c16ff

get_jdk() {
  fetch_tool jdk "a JDK $need" || exit 1
  # shellcheck disable=SC2034 # the launcher's
  java_home=$toolchain/jdk
}

get_maven() {
  fetch_tool maven Maven || exit 1
  PATH=$toolchain/maven/bin:$PATH
}

get_required_maven() {
  fetch_tool "maven-$maven_version" "Maven $maven_version" fetch_required_maven || exit 1
  PATH=$toolchain/maven-$maven_version/bin:$PATH
}

# fetch_tool NAME WORDS [FUNCTION]: runs FUNCTION or fetch_NAME once, in a new directory. It sets "made"
# to the tool's home, and the link $toolchain/NAME to that is made last, so an interrupted download is
# never used.
fetch_tool() {
  [ ! -d "$toolchain/$1/bin" ] || return 0
  [ "${SKEP_NO_DOWNLOAD:-}" != 1 ] || die "$2 is missing, and SKEP_NO_DOWNLOAD=1 prevents its download"
  { mkdir -p "$toolchain" && [ -w "$toolchain" ]; } 2>/dev/null ||
    die "$2 is missing, and $toolchain is not writable; XDG_CACHE_HOME may name another directory"
  into=$toolchain/$1.files made=''
  (
    if command -v flock >/dev/null 2>&1; then flock 9; fi
    [ ! -d "$toolchain/$1/bin" ] || exit 0
    trap 'rm -rf "$into.download"; [ -d "$toolchain/$1/bin" ] || rm -rf "$into"' EXIT
    trap 'exit 130' INT TERM
    rm -rf "$into" "$into.download" "${toolchain:?}/$1"
    "${3:-fetch_$1}"
    [ -d "$made/bin" ] || die "the download of $2 has no $made/bin"
    ln -sr "$made" "$toolchain/$1"
  ) 9>"$toolchain/.lock"
}

conda_client() { command -v micromamba || command -v mamba || command -v conda; }

# Returns 1 if there is no client for conda-forge, or if it fails. The client checks the SHA-256.
from_conda() {
  client=$(conda_client) || return 1
  say "downloading $1 from conda-forge into $toolchain"
  mkdir -p "$into.download"
  CONDA_PKGS_DIRS=$into.download "$client" create --quiet --yes --prefix "$into" \
    --override-channels --channel conda-forge "$@" >&2 9>&- && return
  say "$client could not get $1"
  rm -rf "$into"
  return 1
}

# Reads the index of a release of this distribution that has the JDK.
use_apt_for() {
  command -v apt-get >/dev/null 2>&1 ||
    die "$1 is missing. Install it with this system's package manager, or put micromamba on the PATH and run this again"
  say "downloading $1 with apt into $toolchain"
  suite=
  debian=$(sed -n 's/^\([0-9][0-9]*\)\..*/\1/p' /etc/debian_version 2>/dev/null || true)
  [ "${debian:-$jdk_suite_version}" -ge "$jdk_suite_version" ] || suite=$jdk_suite
  apt_prepare "$into.download" "$(dpkg --print-architecture)" "$suite"
}

fetch_jdk() {
  mkdir -p "$into.download"
  [ "$(df -Pk "$toolchain" | awk 'NR == 2 {print $4}')" -ge 1500000 ] ||
    die "a JDK $need is missing, and its download needs 1.5 GB of free space in $toolchain"
  if from_conda "openjdk=$need"; then
    made=$into/lib/jvm
  else
    use_apt_for "a JDK $need"
    apt_unpack "$into" "openjdk-$need-jdk-headless" "openjdk-$need-jre-headless" ca-certificates
    made=$into/usr/lib/jvm/java-$need-openjdk-$(dpkg --print-architecture)
    [ -z "$suite" ] || add_c_library
  fi
  # Debian's JDK has no certificates of its own, and conda's lacks those that this system adds.
  set -- /etc/ssl/certs/ca-certificates.crt
  [ -s "$1" ] || set -- /etc/pki/tls/certs/ca-bundle.crt
  [ -s "$1" ] || set -- "$into"/usr/share/ca-certificates/mozilla/*.crt
  [ -s "$1" ] || set -- "$into/ssl/cacert.pem"
  "$made/bin/java" "$home/deploy/checkout/TrustStore.java" "$made/lib/security/cacerts" "$@" >&2 ||
    die "the JDK that was downloaded does not run on this system; JAVA_HOME may name another one"
}

# The JDK of a later Debian needs that Debian's C library. It is given to the JDK's programs alone,
# so the programs that they start use the system's.
add_c_library() {
  apt_unpack "$into" libc6 libgcc-s1 libstdc++6 zlib1g patchelf
  loader=$(find "$into/usr/lib" -type f -name 'ld-linux*')
  libraries=${loader%/*}
  for program in "$made"/bin/* "$made/lib/jspawnhelper"; do
    # One change a call: patchelf may damage a file otherwise.
    patch_program --set-interpreter "$loader"
    patch_program --force-rpath --set-rpath "$made/lib:$libraries"
    # A library with a search path of its own would load the system's copy of these.
    patch_program --add-needed libm.so.6 --add-needed libdl.so.2 --add-needed libpthread.so.0 \
      --add-needed librt.so.1 --add-needed libstdc++.so.6
  done
  touch "$made/own-libc"
}

patch_program() {
  "$loader" --library-path "$libraries" "$into/usr/bin/patchelf" "$@" "$program" || exit 1
}

fetch_maven() {
  if ! command -v apt-get >/dev/null 2>&1 && from_conda maven --no-deps; then
    made=$into/opt/maven
  else
    use_apt_for Maven
    private_apt install --simulate --no-install-recommends maven
    # shellcheck disable=SC2046 # one word for each package
    apt_unpack "$into" $(awk '/^Inst (maven|lib[^ ]*-java) / {print $2}' "${apt_state:?}/log")
    made=$into/usr/share/maven
  fi
}

# The older Maven on the PATH downloads it, and so uses the mirror and proxy of the user's settings.
fetch_required_maven() {
  say "downloading Maven $maven_version from Maven Central into $toolchain"
  mkdir -p "$into" "$into.download"
  archive=$into.download/apache-maven-$maven_version-bin.tar.gz
  (cd "$into.download" && JAVA_HOME=$java_home mvn -B -q -DoutputDirectory=. \
    org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy \
    "-Dartifact=org.apache.maven:apache-maven:$maven_version:tar.gz:bin") >"$into.download/log" 2>&1 9>&- ||
    die "Maven could not download Maven $maven_version: $(grep -m 1 ERROR "$into.download/log")"
  [ "$(sha512sum <"$archive")" = "$maven_sha512  -" ] ||
    die "the download of Maven $maven_version does not have the SHA-512 $maven_sha512"
  tar -xzf "$archive" -C "$into" --no-same-owner || exit 1
  made=$into/apache-maven-$maven_version
}
