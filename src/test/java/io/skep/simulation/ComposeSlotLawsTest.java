package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.dispatcher.NetworkFeed;
import io.skep.entity.task.Task;
import io.skep.model.DeploymentId;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.address.AllocatedAddress;
import io.skep.model.spec.Replicated;
import io.skep.model.spec.RestartLabel;
import io.skep.model.spec.ServiceMode;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.TaskState;
import io.skep.orchestrator.ComposeEventTracker;
import io.skep.protocol.NetworkUpdate;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.testdata.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A slot with Compose's rules keeps its container and its address, whatever happens around it. */
final class ComposeSlotLawsTest {
  private static final int SEEDS = Integer.getInteger("skep.simulation.seeds", 1_000) / 8;
  private static final String FILE =
      """
      app: {image: 'web:1', restart: always, environment: {A: 'RELEASE'}}
      pair: {image: 'web:1', restart: always, scale: 2}
      """;

  private record Run(TaskId id, Task task) {}

  private StackBench bench;

  /** The last task that was seen running in each slot. */
  private final Map<String, Run> lastRun = new HashMap<>();

  /** The slots that were removed since, or in which another container has run unseen. */
  private final Set<String> interrupted = new HashSet<>();

  /** What a node knows that has got only the changes. */
  private final Map<String, Object> fed = new HashMap<>();

  /** A client of {@code docker compose logs --follow app}, and the containers that it waits for. */
  private ComposeEventTracker follower;

  private final List<String> followed = new ArrayList<>();

  private void begin(RandomGenerator random, int format) {
    follower = new ComposeEventTracker("s", service -> service.name().equals("s_app"));
    followed.clear();
    bench = new StackBench(random);
    new Administrator(bench.swarm).initialize(format);
    bench.swarm.log().allocateAddresses();
    lastRun.clear();
    interrupted.clear();
    fed.clear();
    bench.swarm.listen(this::check);
    bench.end(deploy(0));
  }

  private DeploymentId deploy(int release) {
    return bench.start(
        bench.draft(
            StackBench.USUAL.withFormat("compose"), "one", FILE.replace("RELEASE", "" + release)));
  }

  @Test
  void aSlotKeepsItsContainerAndItsAddress() {
    Seeds.check(SEEDS, this::story);
  }

  private void story(RandomGenerator random) {
    begin(random, 5);
    Chance chance = bench.swarm.chance();
    for (int step = 0; step < 25; step++) {
      SimulatedNode node = chance.oneOf(bench.swarm.nodes());
      String service = chance.any("app", "pair");
      chance
          .<Runnable>any(
              node::crashOne,
              node::crashOne,
              node::restartAgent,
              node::powerOff,
              node::powerOn,
              node::powerOn,
              node::troubleEngine,
              () -> node.reachable(chance.half()),
              () -> bench.availability(node.id(), chance.any("drain", "active", "active")),
              bench.swarm::killLeader,
              new Administrator(bench.swarm)::limitHistory,
              () -> bench.edit(service, spec -> forced(spec, chance.half())),
              () ->
                  bench.edit(
                      "pair",
                      spec ->
                          spec.withMode(
                              new ServiceMode(
                                  new Replicated(chance.any(0L, 1L, 3L)), null, null, null))))
          .run();
      bench.swarm.run(Duration.ofSeconds(chance.any(0, 1, 7, 40)));
      assertThat(follow()).as("the follower goes on").isNotEmpty();
    }
    for (SimulatedNode node : bench.swarm.nodes()) {
      node.powerOn();
      node.reachable(true);
      bench.availability(node.id(), "active");
    }
    bench.swarm.run(Duration.ofMinutes(10));
    assertThat(running("app").heldAddresses()).isEqualTo(virtualIps("app"));
    assertThat(follow()).containsExactly(running("app").status().containerId());
    bench.remove("app");
    bench.remove("pair");
    bench.swarm.run(Duration.ofMinutes(1));
    assertThat(bench.swarm.view().tasks()).isEmpty();
    assertThat(follow()).isEmpty();
  }

  /** Does with the events what Compose does. */
  private List<String> follow() {
    for (ComposeEventTracker.Change change :
        follower.changes(bench.swarm.view(), bench.swarm.clock().instant())) {
      if (!change.isStart()) {
        assertThat(followed.remove(change.container())).as("%s had started", change).isTrue();
      } else if (!followed.contains(change.container())) {
        followed.add(change.container());
      }
    }
    return followed;
  }

  @Test
  void aCrashLoopStaysOnItsNodeInItsContainer() {
    begin(Seeds.generator(1), 5);
    Task first = running("app");
    for (int crash = 0; crash < 7; crash++) {
      node(first.nodeId()).engine().crash(first.status().containerId(), 1);
      bench.swarm.run(Duration.ofSeconds(30));
    }
    bench.swarm.run(Duration.ofMinutes(5));
    assertThat(running("app").createdAt()).isAfter(first.createdAt());
    assertThat(running("app").nodeId()).isEqualTo(first.nodeId());
    assertThat(running("app").status().containerId()).isEqualTo(first.status().containerId());
  }

  @Test
  void anUpdateBringsANewContainerAtTheSameAddress() {
    begin(Seeds.generator(1), 5);
    Task first = running("app");
    assertThat(bench.end(deploy(1)).failure()).isNull();
    assertThat(running("app").spec()).isNotEqualTo(first.spec());
    assertThat(running("app").addresses()).isEqualTo(first.addresses());
  }

  @Test
  void anUpgradedSwarmKeepsItsVirtualIpsUntilItAdoptsTheDefaults() {
    begin(Seeds.generator(1), 4);
    Administrator administrator = new Administrator(bench.swarm);
    administrator.finishUpgrade();
    bench.end(deploy(1));
    assertThat(running("app").addresses()).doesNotContainAnyElementsOf(virtualIps("app"));
    administrator.adoptDefaults(5);

    Task first = running("app");
    node(first.nodeId()).engine().crash(first.status().containerId(), 1);
    bench.swarm.run(Duration.ofMinutes(1));
    assertThat(running("app").createdAt()).isAfter(first.createdAt());
    assertThat(running("app").addresses()).as("in its container").isEqualTo(first.addresses());
    assertThat(NetworkFeed.fullState(bench.swarm.view()).tasks())
        .flatMap(NetworkUpdate.TaskEndpoint::aliases)
        .as("the names of first slots lead only to the virtual IPs, which last")
        .contains("s-pair-2")
        .doesNotContain("app", "s-app-1", "s-pair-1");

    bench.end(deploy(2));
    assertThat(running("app").addresses()).isEqualTo(virtualIps("app"));
  }

  private static ServiceSpec forced(ServiceSpec spec, boolean isRestart) {
    TaskSpec task = spec.taskTemplate();
    return spec.withTaskTemplate(task.withForceUpdate(task.forceUpdate() + 1))
        .withLabel(RestartLabel.LABEL, isRestart ? "" + (task.forceUpdate() + 1) : "0");
  }

  private void check(SwarmView before, SwarmView after, LoggedEvent event) {
    TaskId id = new TaskId(event.id());
    after.task(id).ifPresent(task -> checkContainer(id, task.value()));
    checkAllocation(after);
    checkFeed(before, after, event);
  }

  private void checkContainer(TaskId id, Task task) {
    Run last = lastRun.get(task.slotName());
    boolean isAlike =
        last != null && last.task().nodeId().equals(task.nodeId()) && isSameSpec(last.task(), task);
    if (task.isRunning()) {
      if (last != null && !last.id().equals(id)) {
        boolean isSame =
            last.task().nodeId().equals(task.nodeId())
                && last.task().status().containerId().equals(task.status().containerId());
        if (isAlike && !interrupted.contains(task.slotName())) {
          assertThat(isSame).as("%s keeps its container", task.slotName()).isTrue();
        } else if (!isAlike && !RestartLabel.marksRestart(task.serviceLabels(), task.spec())) {
          assertThat(isSame).as("%s gets a new container", task.slotName()).isFalse();
        }
      }
      lastRun.put(task.slotName(), new Run(id, task));
      interrupted.remove(task.slotName());
    } else if (task.desired() == TaskState.REMOVE
        || (!isAlike && task.status().hasStartedContainer())) {
      interrupted.add(task.slotName());
    }
  }

  private static boolean isSameSpec(Task last, Task task) {
    return last.spec().equals(task.spec())
        || (RestartLabel.marksRestart(task.serviceLabels(), task.spec())
            && last.spec().withForceUpdate(task.spec().forceUpdate()).equals(task.spec()));
  }

  /** An address is in use just as long as a service or a task has it. */
  private static void checkAllocation(SwarmView view) {
    long held =
        Stream.concat(
                view.shared().addresses().services().values().stream()
                    .flatMap(it -> it.virtualIps().stream()),
                view.tasks().values().stream().flatMap(it -> it.value().heldAddresses().stream()))
            .distinct()
            .count();
    long used =
        view.shared().addresses().networks().values().stream()
            .flatMap(it -> it.subnets().stream())
            .mapToLong(subnet -> subnet.used().size() - 1L)
            .sum();
    assertThat(used).as("addresses in use").isEqualTo(held);
  }

  /** The nodes learn of each change, and an address leads to one place. */
  private void checkFeed(SwarmView before, SwarmView after, LoggedEvent event) {
    put(NetworkFeed.changes(before, after, List.of(event)), fed);
    NetworkUpdate all = NetworkFeed.fullState(after);
    assertThat(fed).isEqualTo(put(all, new HashMap<>()));
    List<String> addresses = new ArrayList<>();
    all.tasks().forEach(task -> addresses.addAll(task.addresses().values()));
    all.services().forEach(service -> addresses.addAll(service.virtualIps().values()));
    assertThat(addresses).doesNotHaveDuplicates();
  }

  private static Map<String, Object> put(NetworkUpdate update, Map<String, Object> known) {
    update.removed().forEach(known::remove);
    update.services().forEach(service -> known.put(service.id(), service));
    update.tasks().forEach(task -> known.put(task.id(), task));
    return known;
  }

  private Task running(String service) {
    SwarmView view = bench.swarm.view();
    return view.tasksOf(bench.id(service)).stream()
        .map(id -> view.task(id).orElseThrow().value())
        .filter(Task::isRunning)
        .findFirst()
        .orElseThrow();
  }

  private List<AllocatedAddress> virtualIps(String service) {
    return bench.swarm.view().shared().addresses().of(bench.id(service)).orElseThrow().virtualIps();
  }

  private SimulatedNode node(NodeId id) {
    return bench.swarm.nodes().stream().filter(it -> it.id().equals(id)).findFirst().orElseThrow();
  }
}
