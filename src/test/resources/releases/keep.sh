#!/bin/bash
# Records a release for PromisesTest and ReleasesTest: a data directory, whose keys protect nothing,
# the settings file, and the lists of what programs can use.
# Arguments: the release's commit, and a checkout of it that is built. Needs a JDK 25 in JAVA_HOME.
# TEST_CLASSPATH is that of this checkout's tests; Maven builds them if it is not set.
set -euo pipefail
[ $# = 2 ] || { echo "usage: $0 COMMIT CHECKOUT" >&2 && exit 1; }
kept=$(cd "$(dirname "$0")" && pwd)
home=$(cd "$kept/../../../.." && pwd)
old=$(cd "$2" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
if [ -z "${TEST_CLASSPATH:-}" ]; then
  mvn -q -f "$home" -Dquick test-compile dependency:build-classpath "-Dmdep.outputFile=$work/libraries"
  TEST_CLASSPATH=$home/target/test-classes:$home/target/classes:$(cat "$work/libraries")
fi
mkdir -p "$kept/$1"
cd "$old"
"$JAVA_HOME/bin/java" --enable-native-access=ALL-UNNAMED -cp "$TEST_CLASSPATH" io.skep.releases.Recorder \
  "$kept/$1" "$work" "$old/target/skep.jar:$home/target/test-classes"
(cd "$home" && "$JAVA_HOME/bin/java" -cp "$TEST_CLASSPATH" io.skep.releases.ReleaseScript "$kept/$1/script.txt" "$old")
if grep -q history-removed "$kept/$1/events.txt"; then
  mkdir "$work/thinned"
  "$JAVA_HOME/bin/java" --enable-native-access=ALL-UNNAMED -cp "$TEST_CLASSPATH" io.skep.releases.ThinnedHistory \
    "$work/history" "$work/thinned" "$old/target/skep.jar:$home/target/test-classes"
  tar -C "$work/history" -czf "$kept/$1/history.tar.gz" .
fi
