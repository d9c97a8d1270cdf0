# Finds a JDK and Maven. Sets java, java_home and java_version.

# Where a checkout keeps the JDK and Maven that it has downloaded.
toolchain=${XDG_CACHE_HOME:-${HOME:-/nonexistent}/.cache}/skep/toolchain

# Prints the major version of the Java in the folder $1, or nothing.
major_of() {
  [ -x "$1/bin/java" ] || return 0
  if [ -r "$1/release" ]; then
    sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$1/release"
  else
    "$1/bin/java" -version 2>&1 | sed -n '1s/.*"\([0-9]*\).*/\1/p'
  fi
}

java_folders() {
  [ -z "${JAVA_HOME:-}" ] || printf '%s\n' "$JAVA_HOME"
  on_path=$(command -v java || true)
  if [ -n "$on_path" ]; then
    dirname "$(dirname "$(readlink -f "$on_path")")"
  fi
  for folder in /usr/lib/jvm/* /usr/lib64/jvm/* /usr/java/* /opt/java/* /opt/*jdk* /opt/*java* \
    /usr/local/*jdk* "${HOME:-/nonexistent}"/.sdkman/candidates/java/* \
    "${HOME:-/nonexistent}"/.jdks/* /Library/Java/JavaVirtualMachines/*/Contents/Home "$toolchain/jdk"; do
    [ ! -d "$folder" ] || printf '%s\n' "$folder"
  done
}

# Looks for a Java that is new enough and has the program $1: java, or javac if a compiler is
# needed. Sets java_home, and sets seen to the versions that are too old.
look_for_java() {
  seen=
  java_home=
  while IFS= read -r folder; do
    version=$(major_of "$folder")
    [ -n "$version" ] || continue
    if [ "$version" -lt "$need" ]; then
      seen="$seen $folder (Java $version)"
    elif [ -x "$folder/bin/$1" ]; then
      java_home=$folder
      return
    fi
  done <<EOF
$(java_folders)
EOF
  return 1
}

find_java() {
  # A source tree needs a JDK for building; an installed Skep also runs on a JRE.
  if [ -x "$home/runtime/bin/java" ]; then
    java_home=$home/runtime
  elif ! is_checkout; then
    look_for_java java || no_java
  elif ! look_for_java javac && { must_build || ! look_for_java java; }; then
    get_jdk
  fi
  java=$java_home/bin/java
  java_version=$(sed -n 's/^JAVA_VERSION="\(.*\)"/\1/p' "$java_home/release" 2>/dev/null || echo unknown)
}

no_java() {
  say "no Java $need or newer found in JAVA_HOME, in PATH or in the usual folders"
  [ -z "$seen" ] || say "found, but too old:$seen"
  die "install a JDK $need (for example the package openjdk-$need-jdk-headless) or set JAVA_HOME to one;" \
    "as root, '$0 quickstart' installs this package if the system offers it"
}

# Runs Maven with the JDK that was found, in the project's folder.
maven() {
  [ -x "$java_home/bin/javac" ] || get_jdk
  command -v mvn >/dev/null 2>&1 || get_maven
  case $(JAVA_HOME=$java_home mvn -B --version 2>&1) in *"Apache Maven 3."[0-9].*) get_required_maven ;; esac
  # Maven's libraries use methods that newer JDKs warn about; the two options allow them.
  maven_status=0
  (cd "$home" && JAVA_HOME=$java_home \
    MAVEN_OPTS="${MAVEN_OPTS:-} --sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED" \
    mvn -B --ignore-transitive-repositories "$@") || maven_status=$?
  return_target
  return "$maven_status"
}
