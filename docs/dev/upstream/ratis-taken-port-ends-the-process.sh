#!/bin/bash
# Apache Ratis 3.3.1: `RaftServer.start()` declares IOException, so one expects it to throw if the
# port of its gRPC server is taken, as any server in Java does. It ends the whole process with exit
# code 1 instead: no catch or finally block of the caller runs. An application that embeds Ratis dies
# of a port in use, as does the JVM of a test suite. ExitUtils.disableSystemExit(), called before,
# turns this into an exception that the caller can handle.
# Needs Maven and a JDK 17 or newer; loopback only. Exit code 0: it is still so.
set -euo pipefail
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"

dependency() {
  echo "<dependency><groupId>org.apache.ratis</groupId><artifactId>$1</artifactId><version>3.3.1</version></dependency>"
}
cat >pom.xml <<POM
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>finding</groupId><artifactId>finding</artifactId><version>1</version>
  <dependencies>
    $(dependency ratis-server) $(dependency ratis-grpc) $(dependency ratis-metrics-default)
  </dependencies>
</project>
POM
mvn -q -B org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies -DoutputDirectory=lib

cat >TakenPort.java <<'JAVA'
import java.io.File;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.*;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.ExitUtils;

public class TakenPort {
  public static void main(String[] args) throws Exception {
    if (args.length > 0) {
      ExitUtils.disableSystemExit();
    }
    try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      int port = other.getLocalPort();
      RaftPeer self = RaftPeer.newBuilder().setId("a").setAddress("127.0.0.1:" + port).build();
      RaftProperties settings = new RaftProperties();
      RaftServerConfigKeys.setStorageDir(settings, List.of(new File("raft" + args.length)));
      GrpcConfigKeys.Server.setHost(settings, "127.0.0.1");
      GrpcConfigKeys.Server.setPort(settings, port);
      RaftServer server =
          RaftServer.newBuilder()
              .setServerId(self.getId())
              .setGroup(RaftGroup.valueOf(RaftGroupId.randomId(), self))
              .setProperties(settings)
              .setStateMachine(new BaseStateMachine())
              .build();
      server.start();
      System.out.println("started");
    } catch (Throwable e) {
      System.out.println("caught " + e.getClass().getSimpleName());
    } finally {
      System.out.println("the caller goes on");
    }
    System.out.flush();
    Runtime.getRuntime().halt(0);
  }
}
JAVA

code=0
java -cp 'lib/*' TakenPort.java >plain 2>log || code=$?
echo "by default: exit code $code, output: '$(cat plain)'"
java -cp 'lib/*' TakenPort.java without-exit 2>>log | tee other
[ "$code" = 1 ] && [ ! -s plain ] && grep -qx 'the caller goes on' other || {
  echo "no longer so"
  exit 1
}
echo "still so: a taken port ended the process, and the caller could not catch it"
