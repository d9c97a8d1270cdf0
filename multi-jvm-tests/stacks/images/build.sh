#!/bin/bash
# build.sh NAME CACHE: assembles the image that NAME.sh describes from packages, which are unpacked
# and not installed. Prints a folder in CACHE with root.tar and the changes for "docker import".
set -euo pipefail
name=${1:?usage: build.sh NAME CACHE} cache=${2:?usage: build.sh NAME CACHE}
here=$(realpath "$(dirname "$0")")
export LC_ALL=C
umask 022

die() {
  echo "the image $name: $*" >&2
  exit 1
}

# Prints the packages $@ and the libraries that they need. PostgreSQL works without LLVM.
with_libraries() {
  local all
  mapfile -t all < <({
    printf '%s\n' "$@"
    apt-cache depends --important "$@" | sed -nE 's/.*Depends: (z?lib.*)/\1/p' | grep -vE 'llvm|perl|^libjs-'
  } | sort -u)
  if [ ${#all[@]} = $# ]; then printf '%s\n' "$@"; else with_libraries "${all[@]}"; fi
}

# Unpacks Debian's packages $@, and BusyBox for all other commands.
debian() {
  local packages file applet
  mapfile -t packages < <(with_libraries busybox netbase "$@")
  (cd "$work" && apt-get download -qq -o APT::Sandbox::User=root "${packages[@]}")
  for file in "$work"/*.deb; do
    dpkg-deb --fsys-tarfile "$file" | tar -x --keep-directory-symlink
  done
  for applet in $(chroot . busybox --list); do
    [ -e "usr/bin/$applet" ] || ln -sf busybox "usr/bin/$applet"
  done
  rm -rf usr/share/{doc,man,locale} usr/lib/*/gconv
}

# Adds the statically linked program $1 of conda-forge, in the version $2.
conda_forge() {
  command -v micromamba >/dev/null ||
    die "$1 comes from conda-forge, and micromamba is not on the PATH: install micromamba and try again"
  micromamba create -qy -p "$work/conda" --override-channels -c conda-forge "$1=$2"
  cp "$work/conda/bin/$1" usr/local/bin
}

# Adds the user $1 with the id $2, who owns the other arguments; the first of them is the home.
account() {
  echo "$1:x:$2:$2::/$3:/bin/sh" >>etc/passwd
  echo "$1:x:$2:" >>etc/group
  mkdir -p "${@:3}"
  chown -R "$2:$2" "${@:3}"
}

# Adds lines of a Dockerfile.
change() { printf '%s\n' "$@" >>"$work/image/changes"; }

entrypoint() {
  install "$here/$name-entrypoint.sh" usr/local/bin/docker-entrypoint.sh
  change 'ENTRYPOINT ["docker-entrypoint.sh"]'
}

assemble() {
  command -v apt-get >/dev/null || die "it is made of Debian's packages, and this system has no apt-get"
  # Without this, apt would read its lists anew for each question on systems that keep no cache.
  apt-cache() { command apt-cache -o "Dir::Cache::pkgcache=$cache/apt.bin" "$@"; }
  apt-get() { command apt-get -o "Dir::Cache::pkgcache=$cache/apt.bin" "$@"; }
  if [ -z "$(find "$cache" -maxdepth 1 -name updated -mtime 0)" ]; then
    apt-get update -qq || echo "could not update the package lists, using the old ones"
    touch "$cache/updated"
  fi
  work=$(mktemp -d -p "$cache")
  trap 'rm -rf "$work"' EXIT
  mkdir -p "$work/image" "$work"/root/{etc,run,tmp,var,usr/{bin,sbin,lib,lib64,local/bin}}
  cd "$work/root"
  ln -s usr/{bin,sbin,lib,lib64} .
  ln -s ../run var/run
  chmod 1777 tmp
  echo 'hosts: files dns' >etc/nsswitch.conf
  account root 0 root
  # shellcheck source=/dev/null
  . "$here/$name.sh"
  tar -cf "$work/image/root.tar" .
  mv "$work/image" "$image"
}

[ -f "$here/$name.sh" ] || die "there is no $here/$name.sh"
mkdir -p "$cache"
cache=$(realpath "$cache")
image=$cache/$name-$(cat "$0" "$here/$name"*.sh | sha256sum | cut -c-12)
exec 9>"$cache/lock"
flock 9
[ -d "$image" ] || assemble >&2
echo "$image"
