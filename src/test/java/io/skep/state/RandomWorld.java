package io.skep.state;

import io.skep.entity.cluster.ClusterCommand;
import io.skep.entity.cluster.ClusterEvent;
import io.skep.entity.node.NodeCommand;
import io.skep.entity.node.NodeStatus;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.subscription.EventSelection;
import io.skep.entity.subscription.SubscriptionCommand;
import io.skep.entity.subscription.SubscriptionSpec;
import io.skep.entity.task.TaskCommand;
import io.skep.entity.task.TaskEvent.TaskCreated;
import io.skep.model.ClusterId;
import io.skep.model.NodeId;
import io.skep.model.Sealed;
import io.skep.model.SealedBytes;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.model.spec.UpdateStatus;
import io.skep.model.spec.node.TlsInfo;
import io.skep.testdata.Life;
import io.skep.testdata.Specs;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/** Sends random commands to a swarm with few objects, so that there are many events for each. */
public final class RandomWorld {
  private static final List<TaskState> STATES = List.of(TaskState.values());

  private final RandomGenerator random;
  private final World world = new World();

  /** Creates an empty swarm. */
  public RandomWorld(RandomGenerator random) {
    this.random = random;
  }

  /** Returns the swarm. */
  public World world() {
    return world;
  }

  /** Sends one command, which may be refused. */
  public void step() {
    switch (random.nextInt(20)) {
      case 0 -> world.swarm(initialize());
      case 1, 2 -> world.node(node(), nodeCommand());
      case 3, 4, 5 -> service(random.nextInt(1, 5));
      case 6 -> world.subscription("u" + random.nextInt(1, 3), subscriptionCommand());
      default -> world.task("t" + random.nextInt(1, 15), taskCommand());
    }
  }

  /** Returns the command that creates a swarm of the newest format. */
  public static ClusterCommand initialize() {
    Sealed sealed = new Sealed("x");
    return new ClusterCommand.InitializeSwarm(
        new ClusterEvent.SwarmInitialized(
            new ClusterId("swarm1"),
            Specs.swarm("a"),
            new TlsInfo(null, null, null),
            sealed,
            sealed,
            sealed,
            null,
            24,
            4789));
  }

  private NodeCommand nodeCommand() {
    return switch (random.nextInt(5)) {
      case 0, 1 -> new NodeCommand.JoinNode(Specs.node("active"), null, status("ready"), null);
      case 2 -> new NodeCommand.SetNodeStatus(status(random.nextBoolean() ? "down" : "ready"));
      case 3 -> new NodeCommand.UpdateNode(Specs.node("drain"), random.nextLong(1, 3));
      default -> new NodeCommand.RemoveNode(random.nextBoolean());
    };
  }

  private static NodeStatus status(String state) {
    return new NodeStatus(state, null, null);
  }

  private void service(int number) {
    String id = "s" + number;
    world.service(
        id,
        switch (random.nextInt(6)) {
          case 0, 1 -> new ServiceCommand.CreateService(Specs.service("web" + number, 1));
          case 2, 3 ->
              new ServiceCommand.UpdateService(
                  Specs.service("web" + number, 2), random.nextLong(1, 4));
          case 4 ->
              new ServiceCommand.SetUpdateStatus(
                  random.nextLong(1, 4),
                  new UpdateStatus("updating", Life.START, null, "" + random.nextInt(3)));
          default ->
              random.nextInt(3) == 0
                  ? new ServiceCommand.RemoveService()
                  : new ServiceCommand.CreateService(Specs.service("web" + number, 1));
        });
  }

  private TaskCommand taskCommand() {
    return switch (random.nextInt(10)) {
      case 0, 1, 2 -> new TaskCommand.CreateTask(created());
      case 3, 4 ->
          new TaskCommand.AssignTask(new NodeId(node()), taskStatus(TaskState.ASSIGNED), null);
      case 5, 6 -> new TaskCommand.ReportTaskStatus(new NodeId(node()), taskStatus(anyState()));
      case 7 -> new TaskCommand.SetDesiredState(anyState());
      case 8 -> new TaskCommand.SetTaskStatus(taskStatus(anyState()));
      default -> new TaskCommand.RemoveTask();
    };
  }

  private SubscriptionCommand subscriptionCommand() {
    long index = random.nextLong(1, 100);
    return switch (random.nextInt(12)) {
      case 0 -> new SubscriptionCommand.RemoveSubscription();
      case 1 -> new SubscriptionCommand.StopDelivery("410");
      case 2 -> new SubscriptionCommand.Redeliver();
      case 3 -> new SubscriptionCommand.FinishRedelivery(List.of(index));
      case 4, 5 -> new SubscriptionCommand.MarkUndelivered(index, "500");
      case 6, 7 -> new SubscriptionCommand.Acknowledge(index, true);
      default ->
          new SubscriptionCommand.CreateSubscription(
              new SubscriptionSpec(
                  "ci" + random.nextInt(3),
                  new EventSelection("web", null, List.of("task"), random.nextBoolean()),
                  new SubscriptionSpec.Webhook("http://localhost/", 60)),
              0,
              new SealedBytes(new byte[] {1, 2, 3}));
    };
  }

  private TaskCreated created() {
    return new TaskCreated(
        new ServiceId("s" + random.nextInt(1, 5)),
        "web",
        Map.of(),
        random.nextLong(1, 3),
        random.nextInt(4) == 0 ? new NodeId(node()) : null,
        random.nextLong(1, 3),
        Specs.task("alpine"),
        null,
        TaskState.READY,
        null,
        random.nextBoolean() ? new TaskId("t0") : null);
  }

  private String node() {
    return "n" + random.nextInt(1, 4);
  }

  private TaskState anyState() {
    return STATES.get(random.nextInt(STATES.size()));
  }

  private static TaskStatus taskStatus(TaskState state) {
    return new TaskStatus(Life.START, state, null, null, null, null);
  }
}
