#!/bin/bash
# Cassandra's Java driver 4.19.4 given one contact point whose name does not resolve: one expects an
# error that names the host. It drops the name and connects to 127.0.0.1:9042, so that a mistyped or
# not yet known host lets a program create its tables in whatever database runs on its own machine.
# The log has it as INFO alone. With advanced.resolve-contact-points = false the name is kept, looked
# up at each connection, and named in the error.
# Needs Maven and a JDK 17 or newer. Exit code 0: it is still so.
set -euo pipefail
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"

cat >pom.xml <<'POM'
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>finding</groupId>
  <artifactId>finding</artifactId>
  <version>1</version>
  <dependencies>
    <dependency>
      <groupId>org.apache.cassandra</groupId>
      <artifactId>java-driver-core</artifactId>
      <version>4.19.4</version>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <version>1.7.36</version>
    </dependency>
  </dependencies>
</project>
POM
mvn -q -B org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies -DoutputDirectory=lib

cat >Ask.java <<'JAVA'
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import java.util.List;

public class Ask {
  public static void main(String[] args) {
    var config =
        DriverConfigLoader.programmaticBuilder()
            .withStringList(DefaultDriverOption.CONTACT_POINTS, List.of("db.invalid:9042"))
            .withBoolean(DefaultDriverOption.RESOLVE_CONTACT_POINTS, Boolean.parseBoolean(args[0]))
            .withString(DefaultDriverOption.LOAD_BALANCING_LOCAL_DATACENTER, "dc1")
            .build();
    try (CqlSession session = CqlSession.builder().withConfigLoader(config).build()) {
      System.out.println("connected to " + session.getMetadata().getNodes().values());
    } catch (RuntimeException e) {
      System.out.println("refused: " + e.getMessage());
    }
  }
}
JAVA

for resolve in true false; do
  echo "== contact point db.invalid:9042, resolve-contact-points = $resolve"
  java -cp 'lib/*' Ask.java "$resolve" >"$resolve.txt" 2>&1
  grep -iE 'contact points provided|^connected|^refused' "$resolve.txt" | cut -c 1-240
done

grep -q '^\(refused\|connected\).*127\.0\.0\.1:9042' true.txt &&
  ! grep -q '^refused.*db\.invalid' true.txt &&
  grep -q '^refused.*db\.invalid' false.txt || {
  echo "no longer so: the driver keeps the name that it was given"
  exit 1
}
echo "still so: the driver went to 127.0.0.1 instead of db.invalid"
