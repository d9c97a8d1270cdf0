# "skep package": builds the packages in target/dist.

package_usage() {
  cat <<'EOF'
Usage: skep package [OPTIONS] [tar] [deb] [client] [image]

Builds packages in target/dist; by default tar, deb and client. The client is the skep command
alone, for any system with Java; the others have a Java runtime of their own. The image is made of
Debian's packages, and needs root but neither an engine nor a registry.

  --arch ARCH   amd64 or arm64, by default this machine's. Packages for the other one have the
                runtime of Debian 13 and no start-up caches
  --no-caches   leave out the start-up caches, the only files that differ from build to build
  --signing-key KEY
                also write an apt repository, signed with this GnuPG key: its ID in your keyring,
                or a file from 'gpg --export-secret-keys'
  --repository DIR
                add to this repository, which keeps other versions and architectures
                (default: a new one in target/dist/apt)
EOF
}

# Those that the libraries use (see jdeps), and those that are loaded as services or used by jcmd.
modules=java.base,java.desktop,java.instrument,java.logging,java.management,java.naming,java.net.http
modules=$modules,java.security.jgss,java.security.sasl,java.sql,java.xml,jdk.jcmd,jdk.jfr,jdk.management
modules=$modules,jdk.naming.dns,jdk.net,jdk.unsupported

package() {
  kinds='' with_caches=1 signing_key='' repository=''
  host_arch=$(uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/')
  arch=$host_arch
  while [ $# -gt 0 ]; do
    argument=$1 && shift
    case $argument in
      --arch) arch=${1:-} && shift $(($# > 0)) ;;
      --arch=*) arch=${argument#*=} ;;
      --signing-key=* | --repository=*) set -- "${argument%%=*}" "${argument#*=}" "$@" ;;
      --signing-key | --repository)
        [ -n "${1:-}" ] || die "$argument: no value (see 'skep package --help')"
        if [ "$argument" = --repository ]; then repository=$(realpath -m "$1"); else signing_key=$1; fi
        shift
        ;;
      tar | deb | client | image) kinds="$kinds $argument" ;;
      --no-caches) with_caches= ;;
      -h | --help) package_usage && exit 0 ;;
      *) die "unknown argument: $argument (see 'skep package --help')" ;;
    esac
  done
  case $arch in
    amd64) rocksdb=linux64 ;;
    arm64) rocksdb=linux-aarch64 ;;
    *) die "architecture: '$arch' (expected: amd64 or arm64)" ;;
  esac
  case "$kinds $arch" in *image*" $host_arch") ;; *image*) die "an image for $arch can only be built on $arch" ;; esac
  . "$home/deploy/package/runtime.sh"
  want_build
  ! is_root || want asciidoctor asciidoctor
  want zip zip
  want unzip unzip
  case $kinds in *image*) want mmdebstrap mmdebstrap ;; esac
  [ -z "$signing_key" ] || want_apt_repository
  install_missing
  check_repository
  find_java
  choose_runtime

  umask 022
  SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git -C "$home" log -1 --format=%ct)} ||
    die "set SOURCE_DATE_EPOCH to the time of these sources, in seconds since 1970"
  export SOURCE_DATE_EPOCH TZ=UTC LC_ALL=C.UTF-8
  dist=$home/target/dist work=$home/target/package
  if [ "${SKEP_NO_BUILD:-}" != 1 ]; then
    say "building"
    rm -rf "$home/target/lib" "$jar" # of earlier builds
    maven -q -Dquick -Dmaven.test.skip -Ppackage "-Dproject.build.outputTimestamp=$SOURCE_DATE_EPOCH" package
  fi
  release=$(cat "$home/target/classes/io/skep/model/version.txt")
  tree=$work/skep-$release
  rm -rf "$dist" "$work"
  mkdir -p "$dist" "$tree/deploy"
  add_program
  add_documents
  settle "$tree" # before the caches, which fit only jars of the same time
  [ "$kinds" != " client" ] || with_caches=
  [ -z "$with_caches" ] || ! runtime_runs_here || add_caches
  for kind in ${kinds:-tar deb client}; do
    say "packing: $kind"
    "pack_$kind"
  done
  cp "$home/target/bom.json" "$dist/skep-$release.cdx.json"
  (cd "$dist" && sha256sum skep* >SHA256SUMS && du -h "$dist"/*)
  if [ -n "$signing_key" ]; then
    publish "${repository:-$dist/apt}" "$dist"/*.deb
    say "the apt repository is in ${repository:-$dist/apt}"
  fi
  [ "$kinds" = " client" ] || say "the packages for nodes need $arch and glibc $(runtime_glibc) or newer"
}

publish() { "$home/deploy/package/apt-repository.sh" "$signing_key" "$@"; }

# Refuses before the build what would be refused after it.
check_repository() {
  [ -n "$signing_key$repository" ] || return 0
  [ -n "$signing_key" ] || die "--repository needs --signing-key"
  case ${kinds:-deb} in *deb*) ;; *) die "--signing-key: the packages are$kinds (expected: also deb)" ;; esac
  case $repository/ in
    "$home"/target/dist/* | "$home"/target/package/*) die "--repository: $repository (expected: a directory that builds do not empty)" ;;
  esac
  publish "${repository:-$home/target/package/none}"
}

# Gives all files in the folder $1 the same time and usual modes.
settle() {
  chmod -R u+w,go-w,a+rX "$1"
  find "$1" -exec touch -h -d "@$SOURCE_DATE_EPOCH" {} +
}

archive() { tar --sort=name --owner=0 --group=0 --numeric-owner --mtime="@$SOURCE_DATE_EPOCH" -c "$@"; }

add_program() {
  cp -R "$home/skep" "$jar" "$home/target/lib" "$tree"
  cp -R "$sources" "$tree/deploy"
  link_runtime
  # RocksDB's jar has a library for every system, and would unpack one to /tmp at each start.
  unzip -p "$tree"/lib/rocksdbjni-*.jar "librocksdbjni-$rocksdb.so" >"$tree/runtime/lib/librocksdbjni.so"
  zip -qd "$tree"/lib/rocksdbjni-*.jar 'librocksdbjni*'
  "$java" "$home/deploy/package/Jars.java" "$tree/skep.jar" "$tree"/lib/*.jar
}

add_documents() {
  share=$tree/share
  "$java" -XX:TieredStopAtLevel=1 -cp "$jar:$home/target/lib/*:$home/target/tools/*" \
    "$home/deploy/package/Documents.java" "$home/target" "$share"
  if command -v asciidoctor >/dev/null 2>&1; then
    asciidoctor -b manpage "$share"/man/man1/*.adoc
    rm "$share"/man/man1/*.adoc
    gzip -9n "$share"/man/man1/*
  else
    say "the packages get no man pages, as asciidoctor is missing"
    rm -r "$share/man"
  fi
  # The manual, and the files to which it links.
  (cd "$home" && cp -RL --parents ./*.md docs config deploy/cassandra deploy/compose.yaml deploy/example \
    deploy/monitoring deploy/skep.service src/main/resources/reference.conf \
    src/main/resources/io/skep/api/access/routes.txt "$share/doc/skep")
  cp -RL "$tree/runtime/legal" "$share/doc/skep/licenses/java-runtime"
  cp "$home/LICENSE" "$share/doc/skep/copyright"
  cp "$home/target/bom.json" "$share/doc/skep/sbom.cdx.json"
  gzip -9n <"$home/CHANGELOG.md" >"$share/doc/skep/changelog.gz"
  mkdir -p "$tree/systemd" "$tree/etc/skep" "$tree/etc/default"
  cp "$home"/deploy/skep*.service "$home"/deploy/skep*.timer "$tree/systemd"
  cp "$home/deploy/package/default" "$tree/etc/default/skep"
  {
    sed -E '/^# How the journals and serializers/,$d; s/^( *)([^ #].* = )/\1#\2/' "$home/src/main/resources/reference.conf"
    echo 'skep.api.socket-group = skep'
  } >"$tree/etc/skep/skep.conf"
}

add_caches() {
  mkdir "$tree/caches"
  # Machine code in a cache would fit only this machine's processor.
  JAVA_TOOL_OPTIONS='-XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching' patience=600 "$tree/skep" make-caches
  find "$tree/caches" -type f ! -name daemon.jsa ! -name cli.aot ! -name cli.jar -delete
  settle "$tree"
}

pack_tar() { archive -C "$work" "skep-$release" | gzip -n >"$dist/skep-$release-linux-$arch.tar.gz"; }

pack_client() {
  "$home/deploy/package/client/pack.sh" "$home/target" "$work/skep-$release-client" \
    "$dist/skep-$release-client.tar.gz" "$share/doc/skep/licenses"
}

# Puts the files where Debian has such files, below the folder $1.
lay_out() {
  mkdir -p "$1/usr/bin" "$1/usr/lib/systemd"
  cp -al "$tree" "$1/usr/lib/skep"
  mv "$1/usr/lib/skep/etc" "$1"
  mv "$1/usr/lib/skep/share" "$1/usr"
  mv "$1/usr/lib/skep/systemd" "$1/usr/lib/systemd/system"
  ln -s ../lib/skep/skep "$1/usr/bin/skep"
}

pack_deb() {
  root=$work/deb
  lay_out "$root"
  size=$(find "$root" -type f -printf '%s\n' | awk '{sum += $1} END {print int(sum / 1024)}')
  cp -R "$home/deploy/package/debian" "$root/DEBIAN"
  sed -i "s/@VERSION@/$(echo "$release" | tr - '~')/; s/@ARCH@/$arch/; s/@SIZE@/$size/" "$root/DEBIAN/control"
  sed -i "s/^Depends: libc6/& (>= $(runtime_glibc))/" "$root/DEBIAN/control"
  (cd "$root" && find usr -type f -print0 | sort -z | xargs -0 md5sum >DEBIAN/md5sums)
  settle "$root"
  dpkg-deb --root-owner-group -Zzstd -z12 --build "$root" "$dist/skep_${release}_$arch.deb" >/dev/null
}

# Writes an archive for "docker load", with a layer of Debian and one of Skep.
pack_image() {
  lay_out "$work/layer"
  mkdir "$work/image"
  needed=$(sed -n 's/^Depends: //p' "$home/deploy/package/debian/control")
  suite=bookworm
  dpkg --compare-versions "$(runtime_glibc)" le 2.36 || suite=$jdk_suite
  # shellcheck disable=SC2016
  mmdebstrap --quiet --variant=essential --include="$needed" \
    --customize-hook='rm -f "$1/etc/hostname" "$1/etc/resolv.conf"' "$suite" "$work/image/debian.tar"
  archive -C "$work/layer" etc usr >"$work/image/skep.tar"
  layers=$(sha256sum "$work"/image/*.tar | sed -E 's/([0-9a-f]*).*/"sha256:\1"/' | paste -sd ,)
  cat >"$work/image/config.json" <<EOF
{"architecture": "$arch", "os": "linux", "created": "$(date -d "@$SOURCE_DATE_EPOCH" +%FT%TZ)",
 "config": {"Entrypoint": ["skep"], "Cmd": ["daemon"],
            "Env": ["PATH=/usr/sbin:/usr/bin:/sbin:/bin"]},
 "rootfs": {"type": "layers", "diff_ids": [$layers]}}
EOF
  cat >"$work/image/manifest.json" <<EOF
[{"Config": "config.json", "RepoTags": ["skep:$release", "skep:latest"], "Layers": ["debian.tar", "skep.tar"]}]
EOF
  archive -C "$work/image" . | gzip -n >"$dist/skep-$release-$arch-image.tar.gz"
}
