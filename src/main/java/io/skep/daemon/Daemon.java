package io.skep.daemon;

import com.typesafe.config.Config;
import io.skep.agent.docker.SecretPlugins;
import io.skep.agent.image.ImageCleanup;
import io.skep.api.SkepApiRoutes;
import io.skep.api.SwarmApi;
import io.skep.api.audit.AuditRoutes;
import io.skep.api.audit.AuditSource;
import io.skep.api.audit.ProofRoutes;
import io.skep.api.audit.StatsRoutes;
import io.skep.api.backup.BackupRoute;
import io.skep.api.compose.ProjectNetworks;
import io.skep.api.data.VolumeGuard;
import io.skep.api.event.LoggedSwarmEvents;
import io.skep.api.exec.NodeEngines;
import io.skep.api.exec.TaskStatistics;
import io.skep.api.health.DoctorRoute;
import io.skep.api.health.Health;
import io.skep.api.health.HealthRoutes;
import io.skep.api.health.HealthVisibility;
import io.skep.api.health.Metrics;
import io.skep.api.http.ApiServer;
import io.skep.api.http.ForwardedApi;
import io.skep.api.http.ListenAddress;
import io.skep.api.http.Router;
import io.skep.api.network.AttachableContainers;
import io.skep.api.network.ContainerNetworkIds;
import io.skep.api.network.NetworkRoutes;
import io.skep.api.proxy.EngineProxy;
import io.skep.api.proxy.LocalVolumeRequests;
import io.skep.api.proxy.OldEngineRoutes;
import io.skep.api.proxy.RegistryLookup;
import io.skep.api.swarm.SwarmInfoSection;
import io.skep.api.system.SystemRoutes;
import io.skep.api.volume.VolumeRoutes;
import io.skep.audit.tracing.Tracing;
import io.skep.automation.load.LoadMeter;
import io.skep.automation.registry.Registries;
import io.skep.daemon.manager.SwarmManager;
import io.skep.daemon.memory.MemoryRelease;
import io.skep.daemon.settings.DaemonOptions;
import io.skep.daemon.socket.ActivatedSocket;
import io.skep.daemon.socket.MountedSockets;
import io.skep.daemon.swarm.ImageCleanupClient;
import io.skep.daemon.swarm.SwarmHost;
import io.skep.daemon.swarm.SwarmNode;
import io.skep.daemon.warmup.jit.JoinWarmup;
import io.skep.daemon.warmup.jit.WarmupRunner;
import io.skep.diagnosis.doctor.CassandraChecks;
import io.skep.diagnosis.doctor.Doctor;
import io.skep.diagnosis.doctor.SocketChecks;
import io.skep.diagnosis.health.ComponentHealth;
import io.skep.leader.Duties;
import io.skep.model.Release;
import io.skep.node.DataDirectory;
import io.skep.node.StartupException;
import io.skep.orchestrator.oneoff.Leases;
import io.skep.state.ViewListener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Skep daemon. Starts its components in order and stops them in reverse order. {@link
 * SwarmHost} manages its swarm membership, "duties" are the leader's control loops, and {@link
 * MountedSockets} serves the API to containers that mount the Docker socket. The "defaults version"
 * identifies the release whose default behaviour the swarm uses.
 */
public final class Daemon implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Daemon.class);

  private final DaemonOptions options;
  private final Deque<AutoCloseable> started = new ArrayDeque<>();
  private volatile Runnable onSwarmEntered = () -> {};
  private volatile Optional<ImageCleanup> cleanup = Optional.empty();
  private Router routes = Router.builder().build();

  static {
    // Adds carrier threads if all are pinned. Static, to also cover a JVM that builds a CDS cache.
    CarrierWatchdog.start(Duration.ofSeconds(5));
  }

  private Daemon(DaemonOptions options) {
    this.options = options;
  }

  /**
   * Runs until SIGTERM or SIGINT. The process then exits with status 0, at the latest after the
   * configured stop timeout. A failed start throws as in {@link #start(DaemonOptions)}.
   */
  static void run(DaemonOptions options) throws InterruptedException {
    AtomicReference<@Nullable Daemon> running = new AtomicReference<>();
    Thread shutdownHook = new Thread(() -> stop(running.get()), "skep-stop");
    Runtime.getRuntime().addShutdownHook(shutdownHook);
    try {
      running.set(start(options));
    } finally {
      if (running.get() == null) {
        Runtime.getRuntime()
            .removeShutdownHook(shutdownHook); // or the hook would exit with status 0
      }
    }
    printReady();
    SystemdNotifier.notifyReady();
    try (MemoryRelease memory = MemoryRelease.start()) {
      Objects.requireNonNull(running.get()).onSwarmEntered = memory::requestRelease;
      new CountDownLatch(1).await();
    }
  }

  /**
   * Stops the daemon and exits. Exits immediately if start-up is incomplete, which is safe because
   * no request has been accepted yet and the data on disk is crash-safe.
   */
  private static void stop(@Nullable Daemon daemon) {
    if (daemon == null) {
      Runtime.getRuntime().halt(0);
      return;
    }
    Thread stopping = Thread.currentThread();
    Duration timeout = daemon.options.settings().stopTimeout();
    Thread.ofPlatform()
        .daemon()
        .name("skep-stop-limit")
        .start(() -> haltOnTimeout(stopping, timeout));
    daemon.close();
    Runtime.getRuntime().halt(0);
  }

  /** Halts the process if shutdown times out. All acknowledged writes are already on disk. */
  private static void haltOnTimeout(Thread stopping, Duration timeout) {
    try {
      if (!stopping.join(timeout)) {
        LOG.warn(
            "not all components stopped within {}, exiting anyway; still at {}",
            timeout,
            stackTrace(stopping));
        Runtime.getRuntime().halt(0);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static String stackTrace(Thread thread) {
    return Stream.of(thread.getStackTrace())
        .map(StackTraceElement::toString)
        .collect(Collectors.joining("\n  ", "\n  ", ""));
  }

  /** If a component cannot start, stops the earlier ones and throws {@link StartupException}. */
  public static Daemon start(DaemonOptions options) {
    Daemon daemon = new Daemon(options);
    try {
      daemon.start();
      return daemon;
    } catch (RuntimeException e) {
      daemon.close();
      throw e;
    }
  }

  @SuppressWarnings("SystemOut") // scripts wait for this line
  private static void printReady() {
    System.out.println("skep: ready");
    System.out.flush();
  }

  private void start() {
    options.settings().warnings().forEach(warning -> LOG.warn("{}", warning));
    InstantSource clock = InstantSource.system();
    DataDirectory data = DataDirectory.lock(options.dataDir());
    started.push(data);
    ActorSystem<Void> system =
        ActorSystem.create(Behaviors.empty(), "skep", options.settings().all());
    started.push(() -> terminate(system));
    SwarmHost host = new SwarmHost(options, data, clock, system);
    started.push(host);
    EngineProxy engineProxy = EngineProxy.at(options.engine(), host.logins());
    Metrics metrics =
        new Metrics(new DaemonMetrics(host::runningNode, options.settings(), host.backups()));
    ClientAccess clients = new ClientAccess(host, engineProxy, data, options.settings());
    host.onSwarmEntered(() -> onSwarmEntered.run());
    host.setLeaderDependencies(leaderDependencies(metrics, engineProxy, clients.engines()));
    host.onManagerStarted(
        manager -> {
          manager.system().journal().setLatencyListener(metrics::recordJournalWrite);
          clients.watchPolicy(manager.system().view());
        });
    MountedSockets sockets =
        new MountedSockets(
            options.hosts(), engineProxy, clients.identities(), host::defaultsVersion);
    routes = metrics.withTiming(routes(host, engineProxy, metrics, clients, sockets));
    host.setForwardedApi(
        new ForwardedApi(
            forwardedRoutes(host, engineProxy, options.settings().idempotencyKeyTtl()),
            engineProxy,
            system));
    options.metrics().ifPresent(at -> started.push(serveMetrics(system, at, metrics)));
    started.push(sockets);
    if (options.engineIsLocal()) {
      host.setTaskSockets(sockets);
      sockets.resume();
    }
    host.restore(); // before the API opens, or clients would see no swarm
    started.push(clients.requestLog());
    clients.requestLog().startSender();
    cleanup = ImageCleanupClient.start(options, host, clients.requestLog(), clock);
    cleanup.ifPresent(started::push);
    sockets.serveWith(listen(system, engineProxy, clients));
    // Maintains the file that tells the CLI to ignore Docker contexts.
    NoContextsMarker.start(system, options.hosts(), host::defaultsVersion);
    started.push(
        WarmupRunner.start( // JIT warm-up
            () -> manager(host),
            options.settings(),
            engineProxy,
            options.dataDir().resolve("practice")));
    started.push(() -> manager(host).ifPresent(SwarmManager::handOverLeadership));
    if (host.hasNoSwarmYet() && options.settings().warmupWrites() > 0) {
      started.push(
          JoinWarmup.start(options.taskEngine(), engineProxy, system, host::hasNoSwarmYet));
    }
    StartupCaches.createIfMissing().ifPresent(started::push);
    LOG.info("listening on {}", options.hosts());
  }

  /** Builds the dependencies of the leader's control loops that come from the daemon. */
  private Duties.DaemonContext leaderDependencies(
      Metrics metrics, EngineProxy engineProxy, NodeEngines engines) {
    Optional<Tracing> tracing =
        Optional.of(options.settings().all().getString("skep.traces.endpoint"))
            .filter(url -> !url.isEmpty())
            .map(url -> new Tracing(url));
    tracing.ifPresent(started::push);
    Config scaling = options.settings().all().getConfig("skep.autoscale");
    RegistryLookup lookup = new RegistryLookup(engineProxy);
    Duties.AutomationSources sources =
        new Duties.AutomationSources(
            view ->
                new LoadMeter(new TaskStatistics(engines, view), scaling.getString("prometheus")),
            scaling.getDuration("interval"),
            new Registries(lookup, engineProxy.logins()));
    return new Duties.DaemonContext(
        metrics::recordTaskEvents,
        tracing.map(ViewListener.class::cast),
        Optional.of(sources),
        new SecretPlugins(
            options.taskEngine()::plugins,
            options.settings().all().getDuration("skep.secret-drivers.timeout")),
        new Leases(System::nanoTime), // of the clients of "skep run"
        options.volumeDrivers(),
        lookup);
  }

  /** The routes that this daemon answers for clients, each as {@code METHOD /path}. */
  public List<String> routeNames() {
    return routes.names();
  }

  private Router routes(
      SwarmHost host,
      EngineProxy engineProxy,
      Metrics metrics,
      ClientAccess clients,
      MountedSockets sockets) {
    Duration idempotencyKeyTtl = options.settings().idempotencyKeyTtl();
    Router.Builder routes = Router.builder();
    Health health = new Health(host, engineProxy, () -> componentErrors(host, clients));
    SystemRoutes.add(
        routes,
        engineProxy,
        new SwarmInfoSection(
            host,
            () ->
                CassandraChecks.warnings(
                    manager(host).map(manager -> manager.system().journal()),
                    health.knownProblems())),
        new LoggedSwarmEvents(host),
        Release.CURRENT.version(),
        Clock.systemUTC());
    Router.Builder networks = Router.builder();
    NetworkRoutes.add(networks, engineProxy, host);
    routes.include(networks.build(), new ProjectNetworks(host)::wrap);
    // The guard protects the local volumes of services from plain Docker requests.
    VolumeGuard volumes = new VolumeGuard(engineProxy, host::expectedVolumes, host);
    new VolumeRoutes(engineProxy, host, idempotencyKeyTtl).addTo(routes, volumes::guardRemove);
    // Replaces the engine's network IDs with the swarm's in container descriptions.
    ContainerNetworkIds ids = new ContainerNetworkIds(engineProxy, host);
    routes.get("/containers/{id}/json", sockets.wrapInspect(ids.inspectHandler()));
    AttachableContainers attachable = new AttachableContainers(engineProxy, host);
    routes.post("/containers/{id}/start", volumes.guardStart(attachable::start));
    routes.post(
        "/containers/{id}/restart",
        volumes.guardStart(new LocalVolumeRequests(engineProxy)::forward));
    OldEngineRoutes.add(
        routes,
        engineProxy,
        listing -> sockets.wrapInspect(ids.translating(listing)),
        creation ->
            volumes.guardCreate(
                options.engineIsLocal()
                    ? sockets.wrapCreate(attachable.withSwarmNetworks(creation))
                    : attachable.withSwarmNetworks(creation)),
        volumes::pruneExclusions);
    SwarmApi.addTo(routes, engineProxy, host, idempotencyKeyTtl);
    HealthVisibility visibility =
        new HealthVisibility(
            () -> host.activeSwarm().map(swarm -> swarm.view().current()),
            clients.identities()::rights);
    new HealthRoutes(
            health,
            metrics,
            new Warnings(options.settings(), host)::all,
            () -> manager(host).map(manager -> manager.system().duties()).orElse(List.of()),
            visibility)
        .addTo(routes);
    Executor readExecutor = Executors.newVirtualThreadPerTaskExecutor();
    SkepApiRoutes.add(routes, host, idempotencyKeyTtl, readExecutor);
    new AuditRoutes(host, () -> manager(host).map(Daemon::audit), readExecutor).addTo(routes);
    new ProofRoutes(host, () -> manager(host).map(SwarmManager::merkleTree), readExecutor)
        .addTo(routes);
    Doctor doctor = new Doctor(options.settings().warnings(), options.dataDir(), readExecutor);
    new DoctorRoute(
            doctor,
            health,
            host,
            host::forHealthChecks,
            engineProxy,
            new SocketChecks(sockets.enginePaths()),
            options.settings()::nonDefaults,
            visibility)
        .addTo(routes);
    clients.addTo(routes, readExecutor);
    new BackupRoute(
            host,
            () -> manager(host).map(SwarmManager::backups),
            () -> host.backups().recordSuccess(Instant.now()),
            readExecutor)
        .addTo(routes);
    new StatsRoutes(host, () -> manager(host).map(Daemon::audit)).addTo(routes);
    return routes.build();
  }

  /** The routes for requests that other managers forward to this one. */
  public static Router forwardedRoutes(
      SwarmHost host, EngineProxy engineProxy, Duration idempotencyKeyTtl) {
    Router.Builder routes = Router.builder();
    ClientAccess.addInternal(routes, host);
    SwarmApi.addForwardedRoutes(routes, engineProxy, host, idempotencyKeyTtl);
    SkepApiRoutes.add(routes, host, idempotencyKeyTtl, Executors.newVirtualThreadPerTaskExecutor());
    return routes.build();
  }

  /** Returns the current error of each unhealthy component, by component name. */
  private Map<String, String> componentErrors(SwarmHost host, ClientAccess clients) {
    Map<String, String> errors =
        new TreeMap<>(ComponentHealth.of(host.forHealthChecks(), Instant.now()));
    clients.requestLog().problem().ifPresent(message -> errors.put("records", message));
    cleanup.flatMap(ImageCleanup::problem).ifPresent(message -> errors.put("images", message));
    return errors;
  }

  private static Optional<SwarmManager> manager(SwarmHost host) {
    return host.runningNode().flatMap(SwarmNode::manager);
  }

  private static AuditSource audit(SwarmManager manager) {
    return new AuditSource(
        manager.history(), manager.system().view(), manager.system().journal().log()::lastIndex);
  }

  private ApiServer listen(
      ActorSystem<Void> system, EngineProxy engineProxy, ClientAccess clients) {
    try {
      for (ListenAddress host : options.hosts()) {
        Path directory = host instanceof ListenAddress.Unix unix ? unix.path().getParent() : null;
        if (directory != null) {
          Files.createDirectories(directory);
        }
      }
      ApiServer server =
          ApiServer.start(system, options.hosts(), routes, engineProxy, clients.filter());
      started.push(server);
      clients.open(server);
      ActivatedSocket.serveWith(server); // systemd socket activation
      return server;
    } catch (IOException e) {
      throw new StartupException("cannot listen on " + options.hosts() + ": " + e, e);
    }
  }

  /** Serves the metrics. Called before the swarm is restored, so that a slow start is visible. */
  private static ApiServer serveMetrics(
      ActorSystem<Void> system, ListenAddress.Tcp address, Metrics metrics) {
    try {
      Router routes = Router.builder().get("/metrics", metrics::handleScrape).build();
      return ApiServer.startPublic(system, address, routes);
    } catch (IOException e) {
      throw new StartupException("--metrics-addr: " + e.getMessage(), e);
    }
  }

  private void terminate(ActorSystem<Void> system) {
    system.terminate();
    long timeout = options.settings().stopTimeout().toMillis();
    try {
      system.getWhenTerminated().toCompletableFuture().get(timeout, TimeUnit.MILLISECONDS);
    } catch (TimeoutException | ExecutionException e) {
      LOG.warn("the actors did not end within {} ms", timeout);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    while (!started.isEmpty()) {
      AutoCloseable component = started.pop();
      try {
        component.close();
      } catch (Exception e) {
        LOG.warn("{} did not stop cleanly", List.of(component), e);
      }
    }
  }
}
