#!/bin/sh
# Packs the client alone: pack.sh TARGET FOLDER ARCHIVE [LICENCES]. TARGET has skep.jar and lib, and
# FOLDER is created for the archive's files.
set -eu
target=$1 tree=$2 archive=$3 licenses=${4:-}
here=$(dirname "$0")
# shellcheck source=/dev/null
. "$here/../../launcher/client-libraries.sh"

mkdir -p "$tree/lib"
cp "$here/skep" "$here/../../../LICENSE" "$target/skep.jar" "$tree"
for library in ${client_libraries:?}; do
  cp "$target/lib/$library"-[0-9]*.jar "$tree/lib"
done

if [ -n "$licenses" ]; then
  mkdir "$tree/licenses"
  for jar in "$tree"/lib/*.jar; do
    name=$(basename "$jar" .jar)
    grep "^$name: " "$licenses/INDEX" >>"$tree/licenses/INDEX" ||
      { echo "pack.sh: $licenses/INDEX does not list $name" >&2 && exit 1; }
    [ ! -f "$licenses/$name.txt" ] || cp "$licenses/$name.txt" "$tree/licenses"
  done
  sed 's/^[^ ]* //; s/ or /\n/g' "$tree/licenses/INDEX" | while IFS= read -r id; do
    [ ! -f "$licenses/$id.txt" ] || cp "$licenses/$id.txt" "$tree/licenses"
  done
fi

chmod -R u+w,go-w,a+rX "$tree"
tar --sort=name --owner=0 --group=0 --numeric-owner --mtime="@${SOURCE_DATE_EPOCH:-0}" -c \
  -C "$(dirname "$tree")" "$(basename "$tree")" | gzip -n >"$archive"
