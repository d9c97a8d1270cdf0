#!/bin/bash
# Apache Ratis 3.3.1: AtomicFileOutputStream promises that the old file stays until the new one is
# written whole. Used in a try-with-resources statement, as Java has it and as Ratis itself writes a
# member's term and vote, it keeps that promise only while all writes succeed: after a failed one,
# the statement closes the stream, and closing replaces the old file by what there is, here by an
# empty one. Callers have to call abort() themselves.
# Needs Maven, a JDK 17 or newer, and root for a small file system that is full. Exit code 0: it is
# still so.
set -euo pipefail
dir=$(mktemp -d)
clean_up() {
  umount "$dir/small" 2>/dev/null || true
  rm -rf "$dir"
}
trap clean_up EXIT
cd "$dir"

cat >pom.xml <<'POM'
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>finding</groupId>
  <artifactId>finding</artifactId>
  <version>1</version>
  <dependencies>
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-common</artifactId>
      <version>3.3.1</version>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-nop</artifactId>
      <version>2.0.17</version>
    </dependency>
  </dependencies>
</project>
POM
mvn -q dependency:copy-dependencies -DoutputDirectory=lib

cat >Finding.java <<'JAVA'
import java.io.File;
import java.io.IOException;
import org.apache.ratis.util.AtomicFileOutputStream;

class Finding {
  public static void main(String[] folder) {
    try (var out = new AtomicFileOutputStream(new File(folder[0], "vote"))) {
      out.write("term=8\n".getBytes());
    } catch (IOException full) {
      System.out.println("writing failed: " + full.getMessage());
    }
  }
}
JAVA

mkdir small
mount -t tmpfs -o size=64k tmpfs small
echo term=7 >small/vote
head -c 1M /dev/zero >small/rest 2>/dev/null || true # until nothing more fits
echo "before: $(cat small/vote)"
java -cp 'lib/*' Finding.java small
echo "after: $(wc -c <small/vote) bytes"
[ -f small/vote ] && [ ! -s small/vote ] || {
  echo "changed: the old file is still there"
  exit 1
}
echo "still so: an atomic write that failed left an empty file in place of the old one"
