#!/bin/bash
# Apache Ratis 3.3.1 with raft.server.read.option = LINEARIZABLE: one expects a leader to answer a
# read only after a majority has confirmed that it still leads. Where earlier reads were answered and
# nothing was committed since, it asks nobody: with both followers closed a leader of three goes on to
# answer, until its election timeout makes it step down. In a partition it answers so beside its
# successor, without what was written there.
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

cat >Ask.java <<'JAVA'
import java.io.File;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.*;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.TimeDuration;

public class Ask {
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

  static String read(RaftServer member, int seconds) throws Exception {
    try {
      RaftClientReply reply =
          ask(member, RaftClientRequest.readRequestType()).get(seconds, TimeUnit.SECONDS);
      return reply.isSuccess() ? "answered" : "refused: " + reply.getException();
    } catch (TimeoutException e) {
      return "no answer within " + seconds + " s";
    }
  }

  public static void main(String[] args) throws Exception {
    List<RaftServer> members = start(10_000);
    RaftServer leader = leader(members);
    ask(leader, RaftClientRequest.writeRequestType()).get();
    System.out.println("with a majority: " + read(leader, 15));
    System.out.println("with a majority: " + read(leader, 15));
    for (RaftServer member : members) {
      if (member != leader) {
        member.close();
      }
    }
    System.out.println("alone: " + read(leader, 2));
    System.exit(0);
  }
}
JAVA

java -cp 'lib/*' Ask.java 2>log | tee said
grep -qx 'alone: answered' said || {
  echo "no longer so: a leader without followers answers no linearizable read"
  exit 1
}
echo "still so: a leader whose followers are both gone answered a linearizable read"
