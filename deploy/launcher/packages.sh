# Collects missing packages, by their Debian names, and installs them together. Only quickstart and
# test install packages, and only as root. Otherwise a message says what to install.

missing=

# After a plain "su", PATH does not contain the folders with root's programs.
PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin

is_root() { [ "$(id -u)" = 0 ]; }

# Adds the package $2 to the missing ones if the command $1 does not exist.
want() { command -v "$1" >/dev/null 2>&1 || missing="$missing $2"; }

want_engine() {
  want dockerd docker.io
  want docker docker-cli
  want iptables iptables
  # With these a node connects the containers of all nodes.
  want nft nftables
  want ip iproute2
  want wg wireguard-tools # for encrypted networks
}

# Adds the JDK and Maven if they can be installed. Otherwise the build downloads them.
want_build() {
  is_root && command -v apt-get >/dev/null 2>&1 || return 0
  look_for_java javac || missing="$missing openjdk-$need-jdk-headless"
  want mvn maven
}

# Adds what tests need: a Docker Engine, tools to simulate hosts and networks with namespaces, and a
# JDK 17 for Cassandra. Not every system offers this JDK. If only the JDK is missing and not
# offered, it is not added, because each run would try to install it again.
want_tests() {
  want_build
  is_root || return 0 # without root, the tests that need the rest are skipped
  want_engine
  want zsh zsh
  want busybox busybox
  want wireguard-go wireguard-go # for kernels without WireGuard
  want conntrack conntrack
  want curl curl
  want mkfs.ext4 e2fsprogs
  want mkfs.xfs xfsprogs
  want mkfs.btrfs btrfs-progs
  want socat socat
  want getfattr attr
  want setfacl acl
  want setcap libcap2-bin
  want docker-registry docker-registry
  # Tests with these are skipped without them. Ubuntu has Chromium only as a snap.
  if grep -qsx ID=debian /etc/os-release; then
    want chromedriver chromium-driver
    want etcd etcd-server
  fi
  grep -qs 'JAVA_VERSION="17' /usr/lib/jvm/*/release ||
    { [ -z "$missing" ] && ! is_offered openjdk-17-jre-headless; } ||
    missing="$missing openjdk-17-jre-headless"
}

# Whether this system offers the package $1. apt-cache also lists packages without a version to
# install, if other packages refer to them.
is_offered() { LC_ALL=C apt-cache policy "$1" 2>/dev/null | grep -q 'Candidate: [^(]'; }

install_missing() {
  [ -n "$missing" ] || return 0
  is_root || die "missing packages:$missing. Run this as root to install them, or install them yourself.$(java_by_hand)"
  command -v apt-get >/dev/null 2>&1 ||
    die "missing packages (Debian names):$missing. This system has no apt-get: use its own package manager.$(java_by_hand)"
  export DEBIAN_FRONTEND=noninteractive
  apt-get update -qq >/dev/null || say "could not update the package lists, using the old ones"
  found=
  for package in $missing; do
    if is_offered "$package"; then
      found="$found $package"
    elif [ "$package" = docker-cli ]; then
      found="$found docker.io" # contains the docker command in older releases
    elif [ "$package" = "openjdk-$need-jdk-headless" ]; then
      continue # the build downloads one
    elif [ "$package" = openjdk-17-jre-headless ]; then
      say "$(system) has no $package, which Cassandra needs; without a Java 17 its tests are skipped"
    else
      die "$(system) has no package $package.$(java_by_hand)"
    fi
  done
  missing=
  [ -n "$found" ] || return 0
  say "installing missing packages:$found (takes a few minutes)"
  # --no-remove keeps packages that conflict, such as a Docker from another source. The lock timeout
  # is for new machines, which may still be installing updates. Run level 1 keeps new services from
  # starting; the commands that need an engine start it themselves.
  # shellcheck disable=SC2086
  RUNLEVEL=1 apt-get install -y -qq --no-install-recommends --no-remove -o DPkg::Lock::Timeout=300 $found >/dev/null ||
    die "apt-get could not install the packages; its messages are above"
}

# Prints the name of this system.
system() (
  PRETTY_NAME="this system"
  [ ! -r /etc/os-release ] || . /etc/os-release
  echo "$PRETTY_NAME"
)

# If a JDK is missing, prints how to install one on any Linux.
java_by_hand() {
  case $missing in
    *openjdk-"$need"*)
      echo " A JDK $need for any Linux is at https://adoptium.net/temurin/releases/?version=$need:" \
        "unpack it in /opt or set JAVA_HOME to it, then run this again"
      ;;
  esac
}
