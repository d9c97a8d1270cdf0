# shellcheck shell=sh
# Downloads and unpacks Debian packages without installing them, and without root. They come from
# the mirror in this system's sources, and apt checks them against the archive's signed index.

# apt_prepare DIRECTORY ARCHITECTURE [SUITE]: reads the index of packages into a private state in
# DIRECTORY. With SUITE it is that of this Debian suite, otherwise that of the system's own sources.
apt_prepare() {
  apt_state=$1
  mkdir -p "$1/lists/partial" "$1/archives/partial" "$1/debs"
  {
    echo "Dir::State::Lists \"$1/lists\"; Dir::Cache \"$1\"; Dir::State::status \"/dev/null\";"
    echo "APT::Architecture \"$2\"; #clear APT::Architectures; APT::Architectures { \"$2\"; };"
    echo "APT::Sandbox::User \"$(id -un)\"; Acquire::Languages \"none\"; Acquire::Retries \"2\";"
    echo '#clear APT::Update::Post-Invoke; #clear APT::Update::Post-Invoke-Success;'
    [ -z "${3:-}" ] || echo "Dir::Etc::SourceList \"$1/sources.list\"; Dir::Etc::SourceParts \"/dev/null\";"
  } >"$1/apt.conf"
  if [ -n "${3:-}" ]; then
    apt_mirror=$(debian_mirror)
    [ -n "$apt_mirror" ] || die "apt's sources name no mirror of Debian; SKEP_DEBIAN_MIRROR may name one"
    echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $apt_mirror $3 main" >"$1/sources.list"
    private_apt update --error-on=any
  else
    private_apt update # another source of the system may be broken
  fi
}

debian_mirror() {
  if [ -n "${SKEP_DEBIAN_MIRROR:-}" ]; then
    echo "$SKEP_DEBIAN_MIRROR"
  else
    cat /etc/apt/sources.list /etc/apt/sources.list.d/*.list /etc/apt/sources.list.d/*.sources 2>/dev/null |
      sed -nE 's#^(URIs:|deb( +\[[^]]*\])?) +([^ ]+/debian(\.list|/)?)([[:space:]].*)?$#\3#p' |
      grep -v -e security -e /linux/debian | head -n 1
  fi
}

private_apt() {
  (cd "$apt_state/debs" && LC_ALL=C apt-get -c "$apt_state/apt.conf" -q "$@") >"$apt_state/log" 2>&1 ||
    die "apt-get $1 failed: $(grep -E '^[EW]: ' "$apt_state/log" | head -n 3)"
}

# apt_unpack ROOT PACKAGE...: unpacks these packages, without their dependencies, below ROOT.
apt_unpack() {
  apt_root=$1
  shift
  private_apt download "$@"
  mkdir -p "$apt_root"
  for apt_file in "$apt_state"/debs/*.deb; do
    dpkg-deb -x "$apt_file" "$apt_root" || die "cannot unpack $apt_file"
    rm "$apt_file"
  done
  # Absolute links, such as those to /etc, would lead out of ROOT.
  find "$apt_root" -type l -lname '/*' | while IFS= read -r apt_link; do
    ln -sfnr "$apt_root$(readlink "$apt_link")" "$apt_link"
  done
}
