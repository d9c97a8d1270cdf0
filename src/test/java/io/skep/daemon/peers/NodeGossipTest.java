package io.skep.daemon.peers;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.ca.Credentials;
import io.skep.membership.Gossip;
import io.skep.membership.GossipAddress;
import io.skep.membership.GossipSettings;
import io.skep.model.NodeId;
import io.skep.testbed.FreePorts;
import io.skep.testdata.TestPki;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
final class NodeGossipTest {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration LONG = Duration.ofMinutes(1);

  @Test
  void aStartThatFailsIsRepeated(@TempDir Path folder) {
    Credentials credentials = new TestPki(folder, "swarm").manager("m1");
    NodeId self = credentials.identity().node();
    AtomicInteger attempts = new AtomicInteger();
    try (NodeGossip gossip = new NodeGossip()) {
      gossip.becomeSeed();
      gossip.startAfter(
          Duration.ZERO,
          Duration.ofMillis(10),
          () ->
              switch (attempts.incrementAndGet()) {
                case 1 -> throw new TimeoutException("the port was not bound in time");
                case 2 -> throw new IllegalStateException("no port");
                default ->
                    Gossip.start(
                        new GossipAddress("127.0.0.1", FreePorts.next()),
                        "127.0.0.1",
                        self,
                        credentials.revocableContext(_ -> true),
                        new GossipSettings(SECOND, LONG, LONG, LONG));
              });

      await().untilAsserted(() -> assertThat(gossip.reachable()).containsOnly(self));
    }
  }
}
