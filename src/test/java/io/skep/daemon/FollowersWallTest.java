package io.skep.daemon;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.ca.Credentials;
import io.skep.daemon.swarm.SwarmMember;
import io.skep.daemon.swarm.Visitors;
import io.skep.daemon.swarm.Wall;
import io.skep.daemon.swarm.WallTest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower that missed earlier removals grants the same access as the leader. */
@Tag("integration")
final class FollowersWallTest {
  /**
   * A node with a certificate of the swarm that never joined. A follower cannot distinguish it from
   * one that has just joined, and treats both as workers.
   */
  private static final String STRANGER = "stranger";

  @TempDir private Path folder;

  @Test
  void whoComesToAnotherManagerFindsTheSameWall() throws IOException {
    Map<String, String> expected = Wall.without(STRANGER, Wall.rows(WallTest.WALL));
    try (SwarmMember first = SwarmMember.founder(folder.resolve("first"))) {
      Map<String, @Nullable Credentials> who = new LinkedHashMap<>(Visitors.of(first, folder));
      who.remove(STRANGER);
      try (SwarmMember other = first.joinedBy(folder.resolve("other"), "Manager")) {
        other.catchUp();
        await("the gossip port")
            .ignoreException(IOException.class)
            .until(
                () -> {
                  new Socket(InetAddress.getLoopbackAddress(), other.state().gossipPort()).close();
                  return true;
                });
        assertThat(new Wall(other, who).tried(expected)).isEqualTo(expected);
      }
    }
  }
}
