package io.skep.leader;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.node.ManagerStatus;
import io.skep.entity.node.NodeCommand.JoinNode;
import io.skep.entity.node.NodeCommand.RemoveNode;
import io.skep.entity.node.NodeCommand.SetManagerStatus;
import io.skep.entity.node.NodeCommand.UpdateNode;
import io.skep.entity.node.NodeStatus;
import io.skep.model.Cause;
import io.skep.model.IdSource;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.model.spec.node.NodeSpec;
import io.skep.model.spec.node.Reachability;
import io.skep.raft.Leadership;
import io.skep.raft.Managers;
import io.skep.simulation.InMemoryCommands;
import io.skep.state.LiveView;
import io.skep.testdata.Life;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A node that is not a manager of the swarm has no vote in the Raft group. */
final class RoleManagerTest {
  private final ActorTestKit kit = ActorTestKit.create();
  private final LiveView live = new LiveView();
  private final InMemoryCommands commands = new InMemoryCommands(live);
  private final Group group = new Group();

  @BeforeEach
  void threeManagers() {
    for (String each : List.of("m1", "m2", "m3")) {
      join(each);
      group.members.add(each);
    }
  }

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  private static Meta meta() {
    return new Meta(Life.START, Principal.system("test"), Cause.command("r1", "test"));
  }

  private void join(String id) {
    ManagerStatus status = new ManagerStatus(id.equals("m1"), "reachable", id + ":2377");
    NodeStatus down = new NodeStatus("down", null, null);
    var _ =
        commands.node(new NodeId(id), new JoinNode(spec("manager"), null, down, status), meta());
  }

  private static NodeSpec spec(String role) {
    return new NodeSpec(null, Map.of(), role, "active");
  }

  private void keep() {
    kit.spawn(
        RoleManager.create(
            group, live, commands, InstantSource.system(), new IdSource(new Random(1))));
  }

  private void demote(String id) {
    NodeId node = new NodeId(id);
    long revision = live.current().node(node).orElseThrow().value().revision();
    var _ = commands.node(node, new UpdateNode(spec("worker"), revision), meta());
  }

  @Test
  void whoIsDemotedLosesItsVote() throws InterruptedException {
    keep();
    demote("m2");
    assertThat(group.removed.poll(1, TimeUnit.MINUTES)).isEqualTo("m2");
    await().until(() -> !live.managers().containsKey(new NodeId("m2")));
  }

  /**
   * If demotion and removal are so close that the role manager sees neither, the removed node must
   * still lose its vote.
   */
  @Test
  void whoWasRemovedRightAfterItsDemotionLosesItsVoteAllTheSame() throws InterruptedException {
    demote("m3");
    // A node that is known to have a vote is not removed; one whose vote is not recorded yet is.
    var _ = commands.node(new NodeId("m3"), new SetManagerStatus(null), meta());
    var _ = commands.node(new NodeId("m3"), new RemoveNode(true), meta());
    assertThat(live.current().node(new NodeId("m3"))).isEmpty();
    keep();
    assertThat(group.removed.poll(1, TimeUnit.MINUTES)).isEqualTo("m3");
    assertThat(group.members).containsExactly("m1", "m2");
  }

  /** A Raft group that accepts changes at once. */
  private static final class Group implements Managers {
    final List<String> members = new CopyOnWriteArrayList<>();
    final BlockingQueue<String> removed = new LinkedBlockingQueue<>();

    @Override
    public String selfId() {
      return "m1";
    }

    @Override
    public void redirect(String id, String address) {
      throw new UnsupportedOperationException();
    }

    @Override
    public List<Manager> members() {
      return members.stream()
          .map(id -> new Manager(id, id + ":2378", id.equals(selfId()), Reachability.REACHABLE))
          .toList();
    }

    @Override
    public Optional<String> leader() {
      return Optional.of(selfId());
    }

    @Override
    public boolean hasQuorum() {
      return true;
    }

    @Override
    public CompletionStage<Long> confirmLeadership() {
      return CompletableFuture.completedStage(1L);
    }

    @Override
    public CompletionStage<Void> add(String id, String address) {
      members.add(id);
      return CompletableFuture.completedStage(null);
    }

    @Override
    public CompletionStage<Void> remove(String id) {
      members.remove(id);
      removed.add(id);
      return CompletableFuture.completedStage(null);
    }

    @Override
    public CompletionStage<Void> transferLeadership(String id) {
      return CompletableFuture.completedStage(null);
    }

    @Override
    public List<Manager> successors() {
      return List.of();
    }

    @Override
    public CompletionStage<Void> handOver() {
      return CompletableFuture.completedStage(null);
    }

    @Override
    public CompletionStage<Void> removed() {
      return new CompletableFuture<>();
    }

    @Override
    public Leadership.Subscription subscribe(Runnable changed) {
      return () -> {};
    }
  }
}
