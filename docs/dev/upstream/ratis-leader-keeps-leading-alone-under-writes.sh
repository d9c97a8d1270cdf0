#!/bin/bash
# Apache Ratis 3.3.1: a leader that no longer hears a majority steps down after its election timeout.
# One expects that to hold whatever clients do. It looks only when it has nothing else to do: with a
# write every 5 ms a leader of three whose followers are both closed, and whose timeouts are 300 to
# 600 ms, still leads after 10 s, and takes writes that will never be committed.
# Needs Maven and a JDK 17 or newer; loopback only. Exit code 0: it is still so.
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
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-server</artifactId>
      <version>3.3.1</version>
    </dependency>
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-grpc</artifactId>
      <version>3.3.1</version>
    </dependency>
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-metrics-default</artifactId>
      <version>3.3.1</version>
    </dependency>
  </dependencies>
</project>
POM
mvn -q -B org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies -DoutputDirectory=lib

cat >Lead.java <<'JAVA'
import java.io.File;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.*;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.TimeDuration;

public class Lead {
  static final RaftGroupId GROUP = RaftGroupId.randomId();
  static long calls;

  /** Takes every write, and answers reads with how far it has come. */
  static final class Log extends BaseStateMachine {
    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext write) {
      var entry = write.getLogEntry();
      updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
      return CompletableFuture.completedFuture(Message.valueOf("written"));
    }

    @Override
    public CompletableFuture<Message> query(Message question) {
      return CompletableFuture.completedFuture(Message.valueOf("read " + getLastAppliedTermIndex()));
    }
  }

  /** Three members on loopback that elect anew after this time without a leader. */
  static List<RaftServer> start(int millis) throws Exception {
    List<RaftPeer> peers = new ArrayList<>();
    for (String id : List.of("a", "b", "c")) {
      try (ServerSocket free = new ServerSocket(0)) {
        peers.add(
            RaftPeer.newBuilder().setId(id).setAddress("127.0.0.1:" + free.getLocalPort()).build());
      }
    }
    List<RaftServer> members = new ArrayList<>();
    for (RaftPeer peer : peers) {
      RaftProperties settings = new RaftProperties();
      RaftServerConfigKeys.setStorageDir(settings, List.of(new File(peer.getId() + "-" + millis)));
      GrpcConfigKeys.Server.setPort(
          settings, Integer.parseInt(peer.getAddress().replaceFirst(".*:", "")));
      RaftServerConfigKeys.Read.setOption(
          settings, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
      RaftServerConfigKeys.Rpc.setTimeoutMin(settings, time(millis));
      RaftServerConfigKeys.Rpc.setTimeoutMax(settings, time(2 * millis));
      RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(settings, time(300));
      RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(settings, time(600));
      RaftServer member =
          RaftServer.newBuilder()
              .setServerId(peer.getId())
              .setGroup(RaftGroup.valueOf(GROUP, peers))
              .setProperties(settings)
              .setStateMachine(new Log())
              .build();
      member.start();
      members.add(member);
    }
    return members;
  }

  static TimeDuration time(int millis) {
    return TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
  }

  static RaftServer leader(List<RaftServer> members) throws Exception {
    while (true) {
      for (RaftServer member : members) {
        if (member.getDivision(GROUP).getInfo().isLeaderReady()) {
          return member;
        }
      }
      Thread.sleep(50);
    }
  }

  static CompletableFuture<RaftClientReply> ask(RaftServer member, RaftClientRequest.Type type)
      throws Exception {
    return member.submitClientRequestAsync(
        RaftClientRequest.newBuilder()
            .setClientId(ClientId.randomId())
            .setServerId(member.getId())
            .setGroupId(GROUP)
            .setCallId(++calls)
            .setMessage(Message.valueOf("x"))
            .setType(type)
            .build());
  }

  /** How long a leader goes on without followers, in milliseconds; 10 s at most. */
  static long alone(int timeout, boolean writing) throws Exception {
    List<RaftServer> members = start(timeout);
    RaftServer leader = leader(members);
    ask(leader, RaftClientRequest.writeRequestType()).get();
    for (RaftServer member : members) {
      if (member != leader) {
        new Thread(() -> close(member)).start();
      }
    }
    long start = System.nanoTime();
    long passed = 0;
    while (passed < 10_000 && leader.getDivision(GROUP).getInfo().isLeader()) {
      if (writing) {
        ask(leader, RaftClientRequest.writeRequestType());
      }
      Thread.sleep(5);
      passed = (System.nanoTime() - start) / 1_000_000;
    }
    leader.close();
    return passed;
  }

  static void close(RaftServer member) {
    try {
      member.close();
    } catch (java.io.IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }

  public static void main(String[] args) throws Exception {
    System.out.println("without writes it led for ms: " + alone(300, false));
    System.out.println("with writes it led for ms: " + alone(301, true));
    System.exit(0);
  }
}
JAVA

java -cp 'lib/*' Lead.java 2>log | tee said
idle=$(sed -n 's/^without writes.*: //p' said)
busy=$(sed -n 's/^with writes.*: //p' said)
[ "$idle" -lt 10000 ] && [ "$busy" -ge 10000 ] || {
  echo "no longer so: it steps down in either case, or in none"
  exit 1
}
echo "still so: under writes a leader without followers does not step down"
