package io.skep.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.CommandResult;
import io.skep.entity.access.ContainerEntered;
import io.skep.entity.cluster.ClusterCommand;
import io.skep.entity.node.NodeCommand;
import io.skep.entity.payload.PayloadCommand;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.subscription.EventSelection;
import io.skep.entity.subscription.SubscriptionCommand;
import io.skep.entity.subscription.SubscriptionSpec;
import io.skep.model.ConfigId;
import io.skep.model.EntityKind;
import io.skep.model.SealedBytes;
import io.skep.model.ServiceId;
import io.skep.model.SubscriptionId;
import io.skep.model.limit.Exceeded;
import io.skep.model.limit.Limit;
import io.skep.model.limit.Limits;
import io.skep.model.spec.PayloadSpec;
import io.skep.model.spec.UpdateState;
import io.skep.model.spec.UpdateStatus;
import io.skep.model.spec.node.NodeSpec;
import io.skep.simulation.InMemoryCommands;
import io.skep.state.LiveView;
import io.skep.testdata.Specs;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** The limits hold for all commands together, and room is given back. */
final class QuotaTest {
  private static final Limits LIMITS =
      Limits.DEFAULT
          .with(Limit.TASKS, 10)
          .with(Limit.SPEC_BYTES, 1_000)
          .with(Limit.SWARM_MEMORY, 100_000)
          .with(Limit.SUBSCRIPTIONS, 1);
  private static final Map<String, String> LARGE = Map.of("x", "y".repeat(1_000));
  private static final CommandResult DONE = new CommandResult.Done(true);

  private final LiveView view = new LiveView();
  private final InMemoryCommands entities = new InMemoryCommands(view);
  private final Quota quota = new Quota(LIMITS, view::current);

  private CommandResult send(
      EntityKind kind, String id, Object command, Supplier<CompletionStage<CommandResult>> entity) {
    return quota.admit(kind, id, command, () -> entity.get().toCompletableFuture()).join();
  }

  private CommandResult service(String id, ServiceCommand command) {
    return send(
        EntityKind.SERVICE,
        id,
        command,
        () -> entities.service(new ServiceId(id), command, Stage.meta()));
  }

  private static ServiceCommand create(String name, long replicas) {
    return new ServiceCommand.CreateService(Specs.service(name, replicas));
  }

  private static Limit limit(CommandResult result) {
    return ((Exceeded) ((CommandResult.Refused) result).why()).limit();
  }

  @Test
  void aCommandCountsWhileItIsUnderWayAndNotAfterItHasFailed() {
    CompletableFuture<CommandResult> first = new CompletableFuture<>();
    var _ = quota.admit(EntityKind.SERVICE, "a", create("a", 6), () -> first);
    assertThat(service("b", create("b", 6)))
        .isEqualTo(
            new CommandResult.Refused(new Exceeded(Limit.TASKS, "tasks of all services", 12, 10)));

    first.complete(new CommandResult.Unavailable("no space"));

    assertThat(service("b", create("b", 6))).isEqualTo(DONE);
  }

  @Test
  void scalingDownAndRemovingMakeRoomThatARollbackNeedsAgain() {
    service("a", create("a", 8));
    service("a", new ServiceCommand.UpdateService(Specs.service("a", 2), 1));
    assertThat(service("b", create("b", 8))).isEqualTo(DONE);
    ServiceCommand back =
        new ServiceCommand.RollBackService(
            2, new UpdateStatus(UpdateState.ROLLBACK_STARTED, Instant.EPOCH, null, "asked"));
    assertThat(limit(service("a", back))).isEqualTo(Limit.TASKS);

    service("b", new ServiceCommand.RemoveService());

    assertThat(service("a", back)).isEqualTo(DONE);
  }

  @Test
  void aServiceThatIsStoredAboveTheLimitBlocksNoOtherAndCanShrink() {
    entities.service(new ServiceId("a"), create("a", 100_000_000), Stage.meta());

    assertThat(service("b", create("b", 5))).isEqualTo(DONE);
    assertThat(service("a", new ServiceCommand.UpdateService(Specs.service("a", 5), 1)))
        .isEqualTo(DONE);
    assertThat(limit(service("c", create("c", 1)))).isEqualTo(Limit.TASKS);
  }

  @Test
  void configsCountWithTheirData() {
    assertThat(config("a")).isEqualTo(DONE);
    assertThat(limit(config("b"))).isEqualTo(Limit.SWARM_MEMORY);
  }

  private CommandResult config(String id) {
    PayloadCommand create =
        new PayloadCommand.CreatePayload(
            new PayloadSpec(id, null, null, null), new SealedBytes(new byte[60_000]));
    return send(
        EntityKind.CONFIG,
        id,
        create,
        () -> entities.config(new ConfigId(id), create, Stage.meta()));
  }

  @Test
  void subscriptionsAreCounted() {
    assertThat(subscription("a")).isEqualTo(DONE);
    assertThat(limit(subscription("b"))).isEqualTo(Limit.SUBSCRIPTIONS);
  }

  private CommandResult subscription(String id) {
    SubscriptionCommand create =
        new SubscriptionCommand.CreateSubscription(
            new SubscriptionSpec(id, new EventSelection(null, null, null, false), null), 0, null);
    return send(
        EntityKind.SUBSCRIPTION,
        id,
        create,
        () -> entities.subscription(new SubscriptionId(id), create, Stage.meta()));
  }

  @Test
  void largeSpecsOfOtherKindsNeverReachTheirEntities() {
    PayloadSpec labelled = new PayloadSpec("a", LARGE, null, null);
    Map<EntityKind, Object> commands =
        Map.of(
            EntityKind.NODE,
                new NodeCommand.UpdateNode(new NodeSpec(null, LARGE, "worker", "active"), 1),
            EntityKind.SECRET,
                new PayloadCommand.CreatePayload(labelled, new SealedBytes(new byte[1])),
            EntityKind.CONFIG, new PayloadCommand.UpdatePayload(labelled, 1),
            EntityKind.SWARM,
                new ClusterCommand.UpdateSwarm(
                    Specs.swarm("y".repeat(1_000)), 1, null, null, null, null),
            EntityKind.EXEC, new ContainerEntered("exec", "web", "", List.of("y".repeat(1_000))));
    commands.forEach(
        (kind, command) ->
            assertThat(
                    limit(send(kind, "a", command, () -> CompletableFuture.completedFuture(DONE))))
                .as("%s", kind)
                .isEqualTo(Limit.SPEC_BYTES));
  }
}
