package io.skep.bench;

import static org.awaitility.Awaitility.await;

import io.skep.agent.session.AgentLink;
import io.skep.agent.session.LinkListener;
import io.skep.ca.CertificateRequest;
import io.skep.ca.Credentials;
import io.skep.ca.JoinTrust;
import io.skep.ca.KeyStoreFile;
import io.skep.ca.NodeCertificate;
import io.skep.daemon.peers.NodeSystem;
import io.skep.daemon.settings.Settings;
import io.skep.model.NodeId;
import io.skep.model.spec.node.EngineDescription;
import io.skep.model.spec.node.NodeDescription;
import io.skep.model.spec.node.Platform;
import io.skep.model.spec.node.Resources;
import io.skep.protocol.AgentMessage;
import io.skep.protocol.Frame;
import io.skep.protocol.ManagerCalls;
import io.skep.protocol.TaskLogs;
import io.skep.transport.ControlClient;
import io.skep.transport.ControlManagerCalls;
import io.skep.transport.JoinRoutes;
import io.skep.transport.NodeJoinRequest;
import io.skep.transport.NodeJoinResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.SystemMaterializer;
import org.jspecify.annotations.Nullable;

/**
 * Workers in this process. Each has its own certificate, and the product's own link to the leader
 * over TLS, but a {@link SimulatedAgent}, and no gossip.
 */
final class SimulatedNodes implements AutoCloseable {
  private static final int JOINING = 16;

  private record Worker(ActorRef<String> stop, SimulatedAgent.Progress progress) {}

  private final Settings settings = Settings.load(null);
  private final ActorSystem<Void> system =
      ActorSystem.create(Behaviors.empty(), "workers", NodeSystem.managerConfig(settings.all()));
  private final SecureRandom random = new SecureRandom();
  private final Queue<Worker> workers = new ConcurrentLinkedQueue<>();
  private final AtomicInteger numbers;
  private final AtomicLong lostSessions = new AtomicLong();
  private final Path dir;

  /** The pooled connections of the first worker, which spare the others a handshake to join. */
  private volatile @Nullable ControlClient joins;

  private final UnaryOperator<ControlClient> transport;

  SimulatedNodes(Path dir) {
    this(dir, 0, UnaryOperator.identity());
  }

  /** The same with names that follow this number, and with a change to each worker's client. */
  SimulatedNodes(Path dir, int after, UnaryOperator<ControlClient> transport) {
    this.numbers = new AtomicInteger(after);
    this.transport = transport;
    this.dir = dir;
  }

  /** Lets workers join until there are this many. */
  void growTo(int count, ScaleManager manager) throws IOException {
    growTo(count, manager.token("Worker"), manager.address());
  }

  void growTo(int count, String token, String manager) {
    try (ExecutorService threads = Executors.newFixedThreadPool(JOINING)) {
      IntStream.range(workers.size(), count)
          .mapToObj(
              each ->
                  CompletableFuture.runAsync(
                      () ->
                          await()
                              .atMost(Duration.ofMinutes(2))
                              .pollDelay(Duration.ZERO)
                              .pollInSameThread()
                              .ignoreExceptions()
                              .until(() -> join(token, manager)),
                      threads))
          .toList()
          .forEach(CompletableFuture::join);
    }
  }

  /** Returns true when the worker has registered; throws if it was not admitted. */
  private boolean join(String token, String manager) {
    int number = numbers.incrementAndGet();
    CertificateRequest key = CertificateRequest.create(random);
    // Nothing listens at this address.
    String address = "127.1." + (number >> 8) + "." + (number & 255);
    NodeJoinResponse grant =
        Objects.requireNonNullElseGet(
                joins,
                () -> ControlClient.forJoining(system, JoinTrust.unverified(), settings.control()))
            .post(
                ControlClient.address(manager),
                JoinRoutes.JOIN_PATH,
                new NodeJoinRequest(token, key.request(), null, address, null, null),
                NodeJoinResponse.class)
            .toCompletableFuture()
            .join();
    Credentials credentials =
        Credentials.create(
            KeyStoreFile.open(dir.resolve("w" + number)),
            new NodeCertificate(key.key(), grant.chain(), grant.trust()));
    NodeDescription description =
        new NodeDescription(
            "w" + number,
            new Platform("x86_64", "linux"),
            new Resources(8_000_000_000L, 1L << 35, null),
            new EngineDescription("0", null, List.of()),
            credentials.tlsInfo());
    ControlClient client =
        transport.apply(ControlClient.of(system, credentials, peer -> true, settings.control()));
    if (joins == null) {
      joins = client;
    }
    SimulatedAgent.Progress progress = new SimulatedAgent.Progress();
    Behavior<AgentMessage> agent =
        SimulatedAgent.create(
            new NodeId(grant.node()), description, settings.agent().heartbeatInterval(), progress);
    Frame.Managers known = new Frame.Managers(0, manager, null, grant.managers());
    workers.add(
        new Worker(
            system.systemActorOf(
                worker(agent, client, known, address), "w" + number, Props.empty()),
            progress));
    await()
        .forever()
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(20))
        .until(() -> progress.term > 0);
    return true;
  }

  private Behavior<String> worker(
      Behavior<AgentMessage> agent, ControlClient client, Frame.Managers known, String address) {
    return Behaviors.setup(
        context -> {
          ManagerCalls calls =
              new ControlManagerCalls(client, SystemMaterializer.get(system).materializer());
          TaskLogs none = (task, options, sink) -> () -> sink.end(null);
          Listener listener = new Listener(address + ":2378");
          listener.link =
              context.spawn(
                  AgentLink.create(
                      context.spawn(agent, "agent"),
                      "",
                      calls,
                      none,
                      listener,
                      settings.membership().link(),
                      random),
                  "link");
          listener.link.tell(new AgentLink.ManagersKnown(known));
          return Behaviors.receiveMessage(stop -> Behaviors.stopped());
        });
  }

  /** Ends this many workers without a word to the managers. */
  void lose(int count) {
    for (int i = 0; i < count; i++) {
      workers.remove().stop().tell("stop");
    }
  }

  int size() {
    return workers.size();
  }

  long running() {
    return workers.stream().mapToLong(worker -> worker.progress().running.size()).sum();
  }

  long stopped() {
    return workers.stream().mapToLong(worker -> worker.progress().stopped.get()).sum();
  }

  /** The oldest term in which a worker has last registered. */
  long term() {
    return workers.stream().mapToLong(worker -> worker.progress().term).min().orElse(0);
  }

  long lostSessions() {
    return lostSessions.get();
  }

  @Override
  public void close() {
    system.terminate();
  }

  private final class Listener implements LinkListener {
    private final String gossip;
    private volatile ActorRef<AgentLink.Message> link = system.ignoreRef();

    Listener(String gossip) {
      this.gossip = gossip;
    }

    /** Reports as a node does that reaches all others of its cell. */
    @Override
    public void onGossipGroup(Frame.Cell cell) {
      link.tell(
          new AgentLink.Report(new Frame.Neighbours(cell.number(), gossip, false, List.of())));
    }

    @Override
    public void onDisconnected() {
      lostSessions.incrementAndGet();
    }

    @Override
    public void onManagers(Frame.Managers managers) {}

    @Override
    public void onRole(String role) {}

    @Override
    public void onSkewedClocks(List<Frame.Clock> apart) {}

    @Override
    public void onUnreachable(String why) {}
  }

  /** How many entries of network updates the living workers have got. */
  long entries() {
    return workers.stream().mapToLong(worker -> worker.progress().entries.get()).sum();
  }
}
