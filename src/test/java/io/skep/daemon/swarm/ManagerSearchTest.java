package io.skep.daemon.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.api.control.ManagerSearchRoute.Found;
import io.skep.model.NodeId;
import io.skep.model.spec.node.Reachability;
import io.skep.raft.Managers.Manager;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ManagerSearchTest {
  @Test
  void neitherACopyNorAFormerManagerRedirectsRaft() {
    List<Manager> members =
        Stream.of("m1", "m2", "m3")
            .map(id -> new Manager(id, id + ":2378", false, Reachability.UNKNOWN))
            .toList();
    Found original = found("m2", "m2");
    Found moved = found("m3", "new");
    List<Found> answers =
        List.of(found("m1", "copy"), found("m2", "copy"), original, moved, found("m4", "m4"));
    assertThat(ManagerSearch.choose(members, new NodeId("m1"), answers))
        .containsExactly(original, moved);
  }

  private static Found found(String node, String host) {
    return new Found(node, host + ":2378", host + ":2377", List.of());
  }
}
