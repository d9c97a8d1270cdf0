package io.skep.dispatcher;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.skep.entity.cluster.ClusterCommand.InitializeSwarm;
import io.skep.entity.cluster.ClusterEvent.SwarmInitialized;
import io.skep.entity.node.NodeCommand.JoinNode;
import io.skep.entity.node.NodeState;
import io.skep.entity.node.NodeStatus;
import io.skep.model.Cause;
import io.skep.model.ClusterId;
import io.skep.model.IdSource;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.model.Sealed;
import io.skep.model.spec.node.TlsInfo;
import io.skep.model.spec.swarm.SwarmSpec;
import io.skep.protocol.AgentMessage;
import io.skep.protocol.AgentMessage.Assignments;
import io.skep.protocol.AgentMessage.RegisterAgain;
import io.skep.protocol.DispatcherMessage;
import io.skep.protocol.secret.SecretDrivers;
import io.skep.simulation.InMemoryCommands;
import io.skep.simulation.Specs;
import io.skep.state.LiveView;
import io.skep.testdata.Seeds;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How the dispatcher sets the status of nodes, with a clock that is controlled by the test. */
final class DispatcherTest {
  private static final NodeId NODE = new NodeId("n1");

  /** Shared by all tests, as starting it takes longer than they do. */
  private static ActorTestKit kit;

  private final AtomicLong nanos = new AtomicLong();
  private final LiveView live = new LiveView();
  private final InMemoryCommands commands = new InMemoryCommands(live);
  private final NodeClocks clocks = new NodeClocks();
  private final IdSource ids = new IdSource(Seeds.generator(1));
  private TestProbe<AgentMessage> agent = kit.createTestProbe();
  private volatile Set<NodeId> unreachable = Set.of();
  private ActorRef<DispatcherMessage> dispatcher;
  private FailureDetectorSettings settings =
      FailureDetectorSettings.defaults().withGossipTimeout(Duration.ofMillis(2_500));
  private volatile Set<NodeId> answering = Set.of();
  private final HostProbe hosts =
      new HostProbe() {
        @Override
        public void probe(Map<NodeId, String> wanted) {
          // The test sets which hosts respond.
        }

        @Override
        public boolean hasAnswered(NodeId node) {
          return answering.contains(node);
        }
      };

  @BeforeAll
  static void startActors() {
    Config local = ConfigFactory.parseString("pekko.actor.provider = local");
    kit = ActorTestKit.create(local.withFallback(ManualTime.config()));
  }

  @AfterAll
  static void stopActors() {
    kit.shutdownTestKit();
  }

  @BeforeEach
  void start() {
    Sealed none = new Sealed("");
    SwarmSpec spec = new SwarmSpec("default", Map.of(), null, null, null, null, null, null);
    commands.cluster(
        new InitializeSwarm(
            new SwarmInitialized(
                new ClusterId("c"),
                spec,
                new TlsInfo("", "", ""),
                none,
                none,
                none,
                null,
                24,
                4789)),
        user());
    join(true);
    dispatcher = dispatcher(1);
  }

  @AfterEach
  void stop() {
    kit.stop(dispatcher);
  }

  private Meta user() {
    return new Meta(Instant.now(), Principal.user("root", 0), Cause.command(ids.next(), "a test"));
  }

  private void join(boolean up) {
    commands.node(
        NODE, new JoinNode(Specs.node("active", Map.of()), null, Specs.status(up), null), user());
  }

  private ActorRef<DispatcherMessage> dispatcher(long term) {
    return kit.spawn(
        Dispatcher.create(
            live,
            commands,
            InstantSource.system(),
            ids,
            term,
            Sealed::base64,
            SecretDrivers.NONE,
            new NodeMonitoring(
                () -> unreachable, hosts, () -> NoProbes.TASKS, settings, nanos::get, clocks)));
  }

  private void pass(Duration all) {
    Duration step = Duration.ofMillis(250);
    for (Duration left = all; left.isPositive(); left = left.minus(step)) {
      nanos.addAndGet(step.toNanos());
      dispatcher.tell(Dispatcher.Tick.CHECK_NODES); // ManualTime sleeps 100 ms for each step.
      settle();
    }
  }

  /**
   * Waits until all earlier messages are handled: the dispatcher answers an unknown agent in order.
   */
  private void settle() {
    TestProbe<AgentMessage> stranger = kit.createTestProbe();
    dispatcher.tell(new DispatcherMessage.Heartbeat(new NodeId("x"), stranger.ref()));
    stranger.expectMessageClass(RegisterAgain.class);
  }

  private void heartbeat() {
    dispatcher.tell(new DispatcherMessage.Heartbeat(NODE, agent.ref()));
    settle();
  }

  private void register() {
    dispatcher.tell(new DispatcherMessage.Register(NODE, Specs.description("n1", 4), agent.ref()));
    agent.expectMessageClass(Assignments.class);
    settle();
  }

  /**
   * Stops the agent and waits until the dispatcher has noticed, which it shows by forgetting the
   * node's clock. An actor counts as stopped before its watchers are told.
   */
  private void endSession() {
    await().until(this::tellsItsClock);
    agent.stop();
    await().until(() -> !clocks.offsets().containsKey(NODE));
  }

  private boolean tellsItsClock() {
    dispatcher.tell(new DispatcherMessage.Heartbeat(NODE, agent.ref(), Instant.now(), List.of()));
    settle();
    return clocks.offsets().containsKey(NODE);
  }

  private NodeStatus status() {
    return live.current().node(NODE).orElseThrow().value().status();
  }

  private void awaitState(NodeState state) {
    await().until(() -> state.is(status().state()));
  }

  private void fall() {
    unreachable = Set.of(NODE);
    pass(Duration.ofSeconds(3));
    awaitState(NodeState.DOWN);
    unreachable = Set.of();
  }

  @Test
  void aDeadHostIsDownAfterTwoAndAHalfSecondsAndSaysWhy() {
    register();
    unreachable = Set.of(NODE);
    pass(Duration.ofMillis(2_250));
    assertThat(status().state()).isEqualTo(NodeState.READY.toString());
    pass(Duration.ofMillis(250));
    awaitState(NodeState.DOWN);
    assertThat(status().message()).isEqualTo("unreachable by gossip and silent for 2.5 s");
  }

  @Test
  void aSlowNodeThatStillSpeaksIsLeftAlone() {
    register();
    unreachable = Set.of(NODE);
    for (int i = 0; i < 30; i++) {
      pass(Duration.ofSeconds(2));
      heartbeat();
    }
    assertThat(status().state()).isEqualTo(NodeState.READY.toString());
  }

  @Test
  void aNodeIsReadyAtOnceAfterItsFirstFallAndHeldDownAfterTheNext() {
    register();
    fall();
    register();
    awaitState(NodeState.READY);
    fall();
    register();
    settle();
    assertThat(status().state()).isEqualTo(NodeState.DOWN.toString());
    assertThat(status().message())
        .isEqualTo("went down 2 times recently: ready again if it stays up for 10 s");
    for (int i = 0; i < 9; i++) {
      pass(Duration.ofSeconds(1));
      heartbeat();
    }
    assertThat(status().state()).isEqualTo(NodeState.DOWN.toString());
    pass(Duration.ofSeconds(1));
    heartbeat();
    awaitState(NodeState.READY);
    assertThat(status().message()).isNull();
  }

  @Test
  void aNewLeaderWaitsForNodesBeforeItCallsThemDown() {
    register();
    kit.stop(dispatcher);
    unreachable = Set.of(NODE);
    nanos.addAndGet(Duration.ofSeconds(2).toNanos());
    dispatcher = dispatcher(2);
    settle();
    pass(Duration.ofMillis(2_750));
    assertThat(status().state()).isEqualTo(NodeState.READY.toString());
    pass(Duration.ofMillis(250));
    awaitState(NodeState.DOWN);
  }

  @Test
  void aNodeThatWasDownStaysSoUnderANewLeaderUntilItRegisters() {
    register();
    fall();
    kit.stop(dispatcher);
    dispatcher = dispatcher(2);
    pass(Duration.ofSeconds(5));
    assertThat(status().state()).isEqualTo(NodeState.DOWN.toString());
    register();
    awaitState(NodeState.READY);
  }

  /**
   * After a failure the dispatcher has no sessions. Agents that did not register again would go
   * down one after the other.
   */
  @Test
  void anAgentThatADispatcherDoesNotKnowIsToldToRegister() {
    dispatcher.tell(new DispatcherMessage.Heartbeat(NODE, agent.ref()));
    assertThat(agent.expectMessageClass(RegisterAgain.class).dispatcher()).isEqualTo(dispatcher);
  }

  @Test
  void aNodeThatLeavesIsDownAtOnce() {
    register();
    dispatcher.tell(new DispatcherMessage.Leave(NODE));
    awaitState(NodeState.DOWN);
    assertThat(status().message()).isEqualTo("node left the swarm");
    heartbeat();
    assertThat(status().state()).isEqualTo(NodeState.DOWN.toString());
  }

  @Test
  void aNodeThatStopsItsTasksToLeaveIsNeitherReadyNorDownUntilItHas() {
    register();
    dispatcher.tell(new DispatcherMessage.Leaving(NODE));
    awaitState(NodeState.DISCONNECTED);
    assertThat(status().message()).isEqualTo("node is leaving the swarm");
    heartbeat();
    settle();
    assertThat(status().state()).isEqualTo(NodeState.DISCONNECTED.toString());
    dispatcher.tell(new DispatcherMessage.Leave(NODE));
    awaitState(NodeState.DOWN);
  }

  @Test
  void aNodeThatDiesWhileItLeavesIsDown() {
    register();
    dispatcher.tell(new DispatcherMessage.Leaving(NODE));
    awaitState(NodeState.DISCONNECTED);
    unreachable = Set.of(NODE);
    pass(Duration.ofMillis(2_500));
    awaitState(NodeState.DOWN);
  }

  @Test
  void aNodeThatRestartedInsteadOfLeavingIsReady() {
    register();
    dispatcher.tell(new DispatcherMessage.Leaving(NODE));
    awaitState(NodeState.DISCONNECTED);
    register();
    awaitState(NodeState.READY);
  }

  /** Otherwise a restart of the daemon would move all tasks of its node after three seconds. */
  @Test
  void aNodeWhoseDaemonStopsKeepsItsTasksUntilItIsBack() {
    register();
    dispatcher.tell(new DispatcherMessage.Stopping(NODE));
    awaitState(NodeState.UNKNOWN);
    assertThat(status().message())
        .isEqualTo("its daemon was stopped; its tasks run on until it is back");
    endSession();
    unreachable = Set.of(NODE);
    answering = Set.of(NODE);
    pass(Duration.ofSeconds(50));
    assertThat(status().state()).isEqualTo(NodeState.UNKNOWN.toString());
    agent = kit.createTestProbe();
    register();
    awaitState(NodeState.READY);
  }

  @Test
  void aCrashedDaemonIsNoDeadHost() {
    register();
    endSession();
    unreachable = Set.of(NODE);
    answering = Set.of(NODE);
    pass(Duration.ofSeconds(5));
    awaitState(NodeState.UNKNOWN);
    answering = Set.of();
    pass(Duration.ofSeconds(5));
    awaitState(NodeState.DOWN);
  }

  /** The agent has a session, but reports that its engine is gone, and with it the tasks. */
  @Test
  void aNodeWithoutAnEngineIsDownThoughItsHostAnswers() {
    register();
    answering = Set.of(NODE);
    pass(Duration.ofSeconds(15));
    awaitState(NodeState.DOWN);
  }

  @Test
  void aNodeThatJoinedAndNeverSpokeGoesDown() {
    settle(); // The silence counts from when the dispatcher has started.
    pass(Duration.ofSeconds(15));
    awaitState(NodeState.DOWN);
    assertThat(status().message()).startsWith("heartbeat failure: silent for 15");
  }

  private void useDefaults() {
    kit.stop(dispatcher);
    settings = FailureDetectorSettings.defaults();
    dispatcher = dispatcher(2);
    register();
  }

  @Test
  void aShortOutageDoesNotTakeDownANodeThatWasDownBefore() {
    useDefaults();
    for (int fall = 0; fall < 2; fall++) {
      pass(Duration.ofSeconds(16));
      awaitState(NodeState.DOWN);
      register();
    }
    for (int second = 0; second < 11; second++) {
      pass(Duration.ofSeconds(1));
      heartbeat();
    }
    awaitState(NodeState.READY);

    pass(Duration.ofSeconds(10));
    assertThat(live.current().node(NODE).orElseThrow().value().isSilent()).isTrue();
    heartbeat();
    awaitState(NodeState.READY);
  }

  @Test
  void aSilentNodeThatLeavesIsStillLeaving() {
    useDefaults();
    dispatcher.tell(new DispatcherMessage.Leaving(NODE));
    awaitState(NodeState.DISCONNECTED);
    pass(Duration.ofSeconds(10));
    assertThat(status().state()).isEqualTo("disconnected");
  }
}
