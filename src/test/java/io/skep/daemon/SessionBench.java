package io.skep.daemon;

import static org.awaitility.Awaitility.await;

import io.skep.daemon.manager.SessionPeers.Manager;
import io.skep.daemon.manager.SessionPeers.Worker;
import io.skep.entity.cluster.ClusterCommand.InitializeSwarm;
import io.skep.entity.cluster.ClusterEvent.SwarmInitialized;
import io.skep.entity.node.Node;
import io.skep.entity.node.NodeCommand;
import io.skep.entity.node.NodeState;
import io.skep.entity.service.ServiceCommand;
import io.skep.model.Cause;
import io.skep.model.ClusterId;
import io.skep.model.IdSource;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.model.Sealed;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.node.TlsInfo;
import io.skep.model.spec.swarm.SwarmSpec;
import io.skep.protocol.Frame;
import io.skep.simulation.InMemoryCommands;
import io.skep.simulation.Specs;
import io.skep.state.LiveView;
import io.skep.testdata.Seeds;
import io.skep.testdata.TestPki;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/**
 * Base of tests with agents and managers in one JVM that communicate like separate hosts, with TLS
 * over loopback.
 */
abstract class SessionBench {
  static final Duration SOON = Duration.ofSeconds(30);
  static final NodeId W1 = new NodeId("w1");

  @TempDir Path folder;

  final LiveView live = new LiveView();
  final InMemoryCommands commands = new InMemoryCommands(live);
  final IdSource ids = new IdSource(Seeds.generator(1));
  final List<AutoCloseable> started = new ArrayList<>();
  TestPki pki;

  @BeforeEach
  void swarm() {
    pki = new TestPki(folder, "swarm");
    Sealed none = new Sealed("");
    SwarmSpec spec = new SwarmSpec("default", Map.of(), null, null, null, null, null, null);
    commands.cluster(
        new InitializeSwarm(
            new SwarmInitialized(
                new ClusterId("swarm"),
                spec,
                new TlsInfo("", "", ""),
                none,
                none,
                none,
                null,
                24,
                4789)),
        user());
    join(W1);
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable each : started.reversed()) {
      each.close();
    }
  }

  Meta user() {
    return new Meta(Instant.now(), Principal.user("root", 0), Cause.command(ids.next(), "a test"));
  }

  void join(NodeId node) {
    commands.node(
        node,
        new NodeCommand.JoinNode(Specs.node("active", Map.of()), null, Specs.status(false), null),
        user());
  }

  Manager manager(String name) {
    Manager manager = new Manager(pki.manager(name), live, commands);
    started.add(manager);
    return manager;
  }

  Worker worker(String name) {
    Worker worker = new Worker(pki.worker(name), new NodeId(name), folder.resolve("of-" + name));
    started.add(worker);
    return worker;
  }

  Worker readyWorkerOfNewLeader(Manager m1) {
    Worker w1 = worker("w1");
    m1.lead(1);
    m1.where(led(1, m1, m1));
    w1.know(led(0, null, m1));
    awaitState(W1, NodeState.READY);
    return w1;
  }

  static Frame.Managers led(long term, @Nullable Manager leader, Manager... all) {
    return new Frame.Managers(
        term,
        leader == null ? null : leader.address(),
        null,
        List.of(all).stream().map(Manager::address).toList());
  }

  Node node(NodeId id) {
    return live.current().node(id).orElseThrow().value();
  }

  void awaitState(NodeId id, NodeState state) {
    await(id + " " + state).atMost(SOON).until(() -> state.is(node(id).status().state()));
  }

  TaskId awaitRunning() {
    return await()
        .atMost(SOON)
        .until(
            () ->
                live.current().tasks().entrySet().stream()
                    .filter(each -> each.getValue().value().state() == TaskState.RUNNING)
                    .map(Map.Entry::getKey)
                    .findFirst(),
            Optional::isPresent)
        .orElseThrow();
  }

  void create(String name) {
    commands.service(
        new ServiceId(ids.next()),
        new ServiceCommand.CreateService(Specs.replicated(name, 1).build()),
        user());
  }
}
