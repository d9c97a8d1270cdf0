package io.skep.daemon.manager;

import static io.skep.testbed.Wait.await;

import io.skep.agent.ManualClock;
import io.skep.agent.PlainAgent;
import io.skep.agent.engine.ContainerLogs;
import io.skep.agent.engine.EngineCalls;
import io.skep.agent.host.ContainerNetworks;
import io.skep.agent.host.TestDispatcher;
import io.skep.agent.memory.InMemoryEngine;
import io.skep.agent.memory.Program;
import io.skep.agent.session.AgentLink;
import io.skep.agent.session.LinkListener;
import io.skep.api.control.SessionRoutes;
import io.skep.ca.Credentials;
import io.skep.dispatcher.GossipCells;
import io.skep.dispatcher.LogBroker;
import io.skep.dispatcher.SessionServer;
import io.skep.leader.Orchestration;
import io.skep.model.IdSource;
import io.skep.model.NodeId;
import io.skep.protocol.AgentMessage;
import io.skep.protocol.DispatcherMessage;
import io.skep.protocol.Frame;
import io.skep.protocol.TaskLogs;
import io.skep.simulation.InMemoryCommands;
import io.skep.state.LiveView;
import io.skep.testbed.TestSettings;
import io.skep.transport.ControlClient;
import io.skep.transport.ControlManagerCalls;
import io.skep.transport.ControlServer;
import io.skep.transport.ControlSettings;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.Materializer;
import org.jspecify.annotations.Nullable;

/** Managers and agents of a swarm in one JVM, over real control ports on loopback. */
public final class SessionPeers {
  public static final ControlSettings CONTROL =
      new ControlSettings(
          Duration.ofSeconds(20), Duration.ofSeconds(5), Duration.ofMinutes(1), 1 << 20, 256);

  private SessionPeers() {}

  /** A manager: its session server, its control port and, while it leads, its orchestrator. */
  public static final class Manager implements AutoCloseable {
    final ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "manager");
    public final ActorRef<SessionServer.Message> gate;
    public final LogBroker logs;

    /** Grows with each connection to its control port. */
    public final AtomicInteger calls = new AtomicInteger();

    final ControlServer server;
    private final ExecutorService waiting = Executors.newVirtualThreadPerTaskExecutor();
    private final LiveView live;
    private final InMemoryCommands commands;
    private final IdSource ids = new IdSource(new Random(1));

    public Manager(Credentials credentials, LiveView live, InMemoryCommands commands) {
      this.live = live;
      this.commands = commands;
      this.gate =
          system.systemActorOf(
              SessionServer.create(
                  credentials.identity().node(),
                  live,
                  TestSettings.of().membership().session(),
                  new GossipCells()),
              "gate",
              Props.empty());
      this.logs =
          new LogBroker(
              credentials.identity().node(),
              (task, options, sink) -> {
                throw new AssertionError("not a task of this node");
              },
              live,
              system,
              gate,
              ids,
              waiting,
              Duration.ofSeconds(20));
      this.server =
          await(
              ControlServer.start(
                  system,
                  new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                  credentials,
                  peer -> calls.incrementAndGet() > 0,
                  SessionRoutes.of(system, gate, logs),
                  CONTROL));
    }

    public String address() {
      return "127.0.0.1:" + server.localAddress().getPort();
    }

    public void lead(long term) {
      ActorRef<DispatcherMessage> dispatcher =
          system.systemActorOf(
              Orchestration.create(live, commands, ids, term), "term" + term, Props.empty());
      gate.tell(new SessionServer.BecomeLeader(dispatcher));
    }

    void stepDown() {
      gate.tell(new SessionServer.BecomeFollower());
    }

    public void where(Frame.Managers managers) {
      gate.tell(new SessionServer.ManagersChanged(managers));
    }

    @Override
    public void close() {
      system.terminate();
      await(system.getWhenTerminated());
      waiting.shutdownNow();
    }
  }

  /** A node with an agent on an engine in memory. */
  public static final class Worker implements AutoCloseable, LinkListener {
    final ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "worker");
    final ManualClock clock = new ManualClock();
    public final InMemoryEngine engine =
        new InMemoryEngine(clock).withImage("alpine:1", Program.runsUntilStopped());
    public final List<Frame.Managers> heard = new CopyOnWriteArrayList<>();
    public final List<Frame.Pace> paces = new CopyOnWriteArrayList<>();
    public final List<String> roles = new CopyOnWriteArrayList<>();
    public final List<List<Frame.Clock>> clocks = new CopyOnWriteArrayList<>();
    final ActorRef<AgentMessage> agent;
    final ActorRef<AgentLink.Message> link;
    private final EngineCalls calls =
        new EngineCalls(TestDispatcher.QUICK.maxCalls(), TestDispatcher.QUICK.maxLongCalls());

    public Worker(Credentials credentials, NodeId claimed, Path folder) {
      this(credentials, claimed, folder, null);
    }

    /** Creates a worker whose logs do not come from its engine. */
    public Worker(Credentials credentials, NodeId claimed, Path folder, @Nullable TaskLogs logs) {
      agent =
          system.systemActorOf(
              PlainAgent.create(
                  claimed, TestDispatcher.QUICK, engine, ContainerNetworks.none(""), folder, clock),
              "agent",
              Props.empty());
      ControlClient client = ControlClient.of(system, credentials, peer -> true, CONTROL);
      link =
          system.systemActorOf(
              AgentLink.create(
                  agent,
                  "",
                  new ControlManagerCalls(client, Materializer.matFromSystem(system)),
                  logs == null ? new ContainerLogs(engine, calls) : logs,
                  this,
                  TestSettings.of().membership().link(),
                  new Random(1)),
              "link",
              Props.empty());
    }

    public void know(Frame.Managers managers) {
      link.tell(new AgentLink.ManagersKnown(managers));
    }

    @Override
    public void onManagers(Frame.Managers managers) {
      heard.add(managers);
    }

    @Override
    public void onSkewedClocks(List<Frame.Clock> apart) {
      clocks.add(apart);
    }

    @Override
    public void onUnreachable(String why) {}

    @Override
    public void onPace(Frame.Pace pace) {
      paces.add(pace);
    }

    @Override
    public void onRole(String role) {
      roles.add(role);
    }

    @Override
    public void onDisconnected() {
      heard.add(new Frame.Managers(0, null, null, List.of()));
    }

    @Override
    public void close() {
      system.terminate();
      await(system.getWhenTerminated());
      calls.close();
    }
  }
}
