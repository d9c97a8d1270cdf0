# Builds Skep if needed. Each build runs from its own folder, which also contains its start-up
# caches, so that a later build does not replace files of a running daemon. Sets run and caches.

jar=$home/target/skep.jar

ensure_built() {
  if [ -f "$home/skep.jar" ]; then # installed, not a source tree
    run=$home
    caches=$home/caches
    [ ! -d "$caches" ] || return 0 # those of a package
    build=$(key "$home/skep.jar")
    caches=/var/cache/skep/$build
    if [ ! -w /var/cache ] && [ ! -s "$caches/cli.aot" ]; then # use the user's own
      caches=${XDG_CACHE_HOME:-${HOME:-/tmp}/.cache}/skep/$build
    fi
    return
  fi
  if must_build; then
    mkdir -p "$home/target"
    (
      if command -v flock >/dev/null 2>&1; then flock 9; fi
      if is_stale; then
        say "building (takes a minute, or longer if Maven has to download libraries)"
        maven -q -DskipTests -Dquick package >&2 || exit 1
        touch "$jar"
      fi
    ) 9>"$home/target/.build-lock" || die "the build failed; its output is above"
  fi
  [ -f "$jar" ] || die "$jar is missing, and SKEP_NO_BUILD=1 prevents the build"
  run=$home/target/run/$(key "$jar")
  caches=$run
  if [ ! -f "$run/skep.jar" ]; then
    next=$home/target/run/.new.$$
    mkdir -p "$next"
    cp -pR "$home/target/lib" "$next/lib"
    cp -p "$jar" "$next/skep.jar"
    mv -T "$next" "$run" 2>/dev/null || rm -rf "$next"
    return_target
  fi
}

# Gives what root has built to the owner of the checkout, who could not build again otherwise.
return_target() {
  [ -O "$home" ] || ! is_root || chown -RhP --reference="$home" "$home/target" 2>/dev/null || true
}

must_build() { [ "${SKEP_NO_BUILD:-}" != 1 ] && is_stale; }

is_stale() {
  [ ! -f "$jar" ] || [ ! -d "$home/target/lib" ] ||
    [ -n "$(find "$home/pom.xml" "$home/src/main" "$home/deploy/example/https" -newer "$jar" -type f -print 2>/dev/null | head -n 1)" ]
}

# Prints an id for the jar $1 and the version of Java. A cache is only used for the same id.
key() {
  echo "$(stat -c %Y-%s "$1" 2>/dev/null || stat -f %m-%z "$1")-$java_version"
}
