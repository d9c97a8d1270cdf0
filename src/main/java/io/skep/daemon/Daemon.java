package io.skep.daemon;

import com.typesafe.config.Config;
import io.skep.agent.docker.SecretPlugins;
import io.skep.agent.image.ImageCleanup;
import io.skep.api.NativeRoutes;
import io.skep.api.SwarmApi;
import io.skep.api.audit.Audit;
import io.skep.api.audit.AuditRoutes;
import io.skep.api.audit.ProofRoutes;
import io.skep.api.audit.StatsRoutes;
import io.skep.api.backup.BackupRoute;
import io.skep.api.compose.ProjectNetworks;
import io.skep.api.data.SocketGate;
import io.skep.api.event.LoggedSwarmEvents;
import io.skep.api.exec.NodeEngines;
import io.skep.api.exec.TaskStatistics;
import io.skep.api.health.ClientSight;
import io.skep.api.health.DoctorRoute;
import io.skep.api.health.Health;
import io.skep.api.health.HealthRoutes;
import io.skep.api.health.Metrics;
import io.skep.api.http.ApiServer;
import io.skep.api.http.ForwardedApi;
import io.skep.api.http.ListenAddress;
import io.skep.api.http.Router;
import io.skep.api.network.AttachableContainers;
import io.skep.api.network.ContainerNetworkIds;
import io.skep.api.network.NetworkRoutes;
import io.skep.api.proxy.DowngradedRoutes;
import io.skep.api.proxy.EngineProxy;
import io.skep.api.proxy.LocalVolumeRequests;
import io.skep.api.proxy.RegistryLookup;
import io.skep.api.swarm.SwarmInfoSection;
import io.skep.api.system.SystemRoutes;
import io.skep.api.volume.VolumeRoutes;
import io.skep.audit.tracing.Tracing;
import io.skep.automation.load.LoadMeter;
import io.skep.automation.registry.Registries;
import io.skep.daemon.manager.SwarmManager;
import io.skep.daemon.memory.MemoryRelease;
import io.skep.daemon.rehearsal.JoinWarmup;
import io.skep.daemon.rehearsal.WarmupRunner;
import io.skep.daemon.settings.DaemonOptions;
import io.skep.daemon.socket.MountedSockets;
import io.skep.daemon.socket.UsualSocket;
import io.skep.daemon.swarm.CleanupConnection;
import io.skep.daemon.swarm.SwarmHost;
import io.skep.daemon.swarm.SwarmNode;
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

/** The daemon. Starts its components in order and stops them in reverse order. */
public final class Daemon implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Daemon.class);

  private final DaemonOptions options;
  private final Deque<AutoCloseable> started = new ArrayDeque<>();
  private volatile Runnable entered = () -> {};
  private volatile Optional<ImageCleanup> cleanup = Optional.empty();
  private Router routes = Router.builder().build();

  static {
    // Static, so that it also covers a JVM that runs a daemon only to create a start-up cache.
    CarrierWatchdog.start(Duration.ofSeconds(5));
  }

  private Daemon(DaemonOptions options) {
    this.options = options;
  }

  /**
   * Runs until SIGTERM or SIGINT. The process then exits with status 0, at the latest after the
   * configured stop timeout.
   *
   * @throws StartupException if a component cannot start; those started before it are stopped
   */
  static void run(DaemonOptions options) throws InterruptedException {
    AtomicReference<@Nullable Daemon> running = new AtomicReference<>();
    Thread stop = new Thread(() -> stop(running.get()), "skep-stop");
    Runtime.getRuntime().addShutdownHook(stop);
    try {
      running.set(start(options));
    } finally {
      if (running.get() == null) {
        Runtime.getRuntime().removeShutdownHook(stop); // or the hook would exit with status 0
      }
    }
    announce();
    ServiceManager.ready();
    try (MemoryRelease memory = MemoryRelease.begin()) {
      Objects.requireNonNull(running.get()).entered = memory::soon;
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
    Duration limit = daemon.options.settings().stopTimeout();
    Thread.ofPlatform().daemon().name("skep-stop-limit").start(() -> limit(stopping, limit));
    daemon.close();
    Runtime.getRuntime().halt(0);
  }

  /** Halts the process if shutdown times out. All acknowledged writes are already on disk. */
  private static void limit(Thread stopping, Duration limit) {
    try {
      if (!stopping.join(limit)) {
        LOG.warn(
            "not all components stopped within {}, exiting anyway; still at {}",
            limit,
            at(stopping));
        Runtime.getRuntime().halt(0);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static String at(Thread thread) {
    return Stream.of(thread.getStackTrace())
        .map(StackTraceElement::toString)
        .collect(Collectors.joining("\n  ", "\n  ", ""));
  }

  /**
   * Starts the daemon, which then runs until it is closed.
   *
   * @throws StartupException if a component cannot start; those started before it are stopped
   */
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
  private static void announce() {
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
    started.push(() -> end(system));
    SwarmHost host = new SwarmHost(options, data, clock, system);
    started.push(host);
    EngineProxy engineProxy = EngineProxy.at(options.engine(), host.logins());
    Metrics metrics =
        new Metrics(new DaemonMetrics(host::membership, options.settings(), host.backups()));
    ClientAccess clients = new ClientAccess(host, engineProxy, data, options.settings());
    host.onEntering(() -> entered.run());
    host.leadWith(outside(metrics, engineProxy, clients.engines()));
    host.onManaging(
        manager -> {
          manager.system().journal().measure(metrics::wrote);
          clients.follow(manager.system().view());
        });
    MountedSockets sockets =
        new MountedSockets(options.hosts(), engineProxy, clients.identities(), host::defaults);
    routes = metrics.timed(routes(host, engineProxy, metrics, clients, sockets));
    host.answerBy(
        new ForwardedApi(
            passedOn(host, engineProxy, options.settings().keyMemory()), engineProxy, system));
    options.metrics().ifPresent(at -> started.push(publish(system, at, metrics)));
    started.push(sockets);
    if (options.engineIsLocal()) {
      host.serveTasksBy(sockets);
      sockets.resume();
    }
    host.restore(); // before the API opens, or clients would see no swarm
    started.push(clients.records());
    clients.records().resume();
    cleanup = CleanupConnection.start(options, host, clients.records(), clock);
    cleanup.ifPresent(started::push);
    sockets.serveBy(listen(system, engineProxy, clients));
    ContextMark.keep(system, options.hosts(), host::defaults);
    started.push(
        WarmupRunner.begin(
            () -> manager(host),
            options.settings(),
            engineProxy,
            options.dataDir().resolve("practice")));
    started.push(() -> manager(host).ifPresent(SwarmManager::handOver));
    if (host.isUntouched() && options.settings().warmupWrites() > 0) {
      started.push(JoinWarmup.begin(options.containers(), engineProxy, system, host::isUntouched));
    }
    StartupCaches.missing().ifPresent(started::push);
    LOG.info("listening on {}", options.hosts());
  }

  /** Builds the dependencies of the leader's control loops that come from the daemon. */
  private Duties.Outside outside(Metrics metrics, EngineProxy engineProxy, NodeEngines engines) {
    Optional<Tracing> tracing =
        Optional.of(options.settings().all().getString("skep.traces.endpoint"))
            .filter(url -> !url.isEmpty())
            .map(url -> new Tracing(url));
    tracing.ifPresent(started::push);
    Config scaling = options.settings().all().getConfig("skep.autoscale");
    RegistryLookup lookup = new RegistryLookup(engineProxy);
    Duties.Sources sources =
        new Duties.Sources(
            view ->
                new LoadMeter(new TaskStatistics(engines, view), scaling.getString("prometheus")),
            scaling.getDuration("interval"),
            new Registries(lookup, engineProxy.logins()));
    return new Duties.Outside(
        metrics::decided,
        tracing.map(ViewListener.class::cast),
        Optional.of(sources),
        new SecretPlugins(
            options.containers()::plugins,
            options.settings().all().getDuration("skep.secret-drivers.timeout")),
        new Leases(System::nanoTime),
        options.drivers(),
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
    Duration keyMemory = options.settings().keyMemory();
    Router.Builder routes = Router.builder();
    Health health = new Health(host, engineProxy, () -> components(host, clients));
    SystemRoutes.add(
        routes,
        engineProxy,
        new SwarmInfoSection(
            host,
            () ->
                CassandraChecks.warnings(
                    manager(host).map(own -> own.system().journal()), health.troubles())),
        new LoggedSwarmEvents(host),
        Release.CURRENT.version(),
        Clock.systemUTC());
    Router.Builder networks = Router.builder();
    NetworkRoutes.add(networks, engineProxy, host);
    routes.include(networks.build(), new ProjectNetworks(host)::showing);
    SocketGate volumes = new SocketGate(engineProxy, host::data, host);
    new VolumeRoutes(engineProxy, host, keyMemory).addTo(routes, volumes::removing);
    ContainerNetworkIds ids = new ContainerNetworkIds(engineProxy, host);
    routes.get("/containers/{id}/json", sockets.showing(ids.inspection()));
    AttachableContainers attachable = new AttachableContainers(engineProxy, host);
    routes.post("/containers/{id}/start", volumes.starting(attachable::start));
    routes.post(
        "/containers/{id}/restart", volumes.starting(new LocalVolumeRequests(engineProxy)::answer));
    DowngradedRoutes.add(
        routes,
        engineProxy,
        listing -> sockets.showing(ids.translating(listing)),
        creation ->
            volumes.creating(
                options.engineIsLocal()
                    ? sockets.passingOn(attachable.attaching(creation))
                    : attachable.attaching(creation)),
        volumes::spared);
    SwarmApi.addTo(routes, engineProxy, host, keyMemory);
    ClientSight sight =
        new ClientSight(
            () -> host.manager().map(swarm -> swarm.view().current()),
            clients.identities()::rights);
    new HealthRoutes(
            health,
            metrics,
            new Warnings(options.settings(), host)::all,
            () -> manager(host).map(own -> own.system().duties()).orElse(List.of()),
            sight)
        .addTo(routes);
    Executor readers = Executors.newVirtualThreadPerTaskExecutor();
    NativeRoutes.add(routes, host, keyMemory, readers);
    new AuditRoutes(host, () -> manager(host).map(Daemon::audit), readers).addTo(routes);
    new ProofRoutes(host, () -> manager(host).map(SwarmManager::tree), readers).addTo(routes);
    Doctor doctor = new Doctor(options.settings().warnings(), options.dataDir(), readers);
    new DoctorRoute(
            doctor,
            health,
            host,
            host::examined,
            engineProxy,
            new SocketChecks(sockets.enginePaths()),
            options.settings()::changed,
            sight)
        .addTo(routes);
    clients.addTo(routes, readers);
    new BackupRoute(
            host,
            () -> manager(host).map(SwarmManager::backups),
            () -> host.backups().saved(Instant.now()),
            readers)
        .addTo(routes);
    new StatsRoutes(host, () -> manager(host).map(Daemon::audit)).addTo(routes);
    return routes.build();
  }

  /** The routes for requests that other managers forward to this one. */
  public static Router passedOn(SwarmHost host, EngineProxy engineProxy, Duration keyMemory) {
    Router.Builder routes = Router.builder();
    ClientAccess.addInternal(routes, host);
    SwarmApi.addPassedOn(routes, engineProxy, host, keyMemory);
    NativeRoutes.add(routes, host, keyMemory, Executors.newVirtualThreadPerTaskExecutor());
    return routes.build();
  }

  /** Returns the current error of each unhealthy component, by component name. */
  private Map<String, String> components(SwarmHost host, ClientAccess clients) {
    Map<String, String> parts = new TreeMap<>(ComponentHealth.of(host.examined(), Instant.now()));
    clients.records().trouble().ifPresent(words -> parts.put("records", words));
    cleanup.flatMap(ImageCleanup::trouble).ifPresent(words -> parts.put("images", words));
    return parts;
  }

  private static Optional<SwarmManager> manager(SwarmHost host) {
    return host.membership().flatMap(SwarmNode::manager);
  }

  private static Audit audit(SwarmManager in) {
    return new Audit(in.history(), in.system().view(), in.system().journal().log()::lastIndex);
  }

  private ApiServer listen(
      ActorSystem<Void> system, EngineProxy engineProxy, ClientAccess clients) {
    try {
      for (ListenAddress host : options.hosts()) {
        Path folder = host instanceof ListenAddress.Unix unix ? unix.path().getParent() : null;
        if (folder != null) {
          Files.createDirectories(folder);
        }
      }
      ApiServer server =
          ApiServer.start(system, options.hosts(), routes, engineProxy, clients.filter());
      started.push(server);
      clients.open(server);
      UsualSocket.serveBy(server);
      return server;
    } catch (IOException e) {
      throw new StartupException("cannot listen on " + options.hosts() + ": " + e, e);
    }
  }

  /** Serves the metrics. Called before the swarm is restored, so that a slow start is visible. */
  private static ApiServer publish(
      ActorSystem<Void> system, ListenAddress.Tcp address, Metrics metrics) {
    try {
      Router routes = Router.builder().get("/metrics", metrics::show).build();
      return ApiServer.publish(system, address, routes);
    } catch (IOException e) {
      throw new StartupException("--metrics-addr: " + e.getMessage(), e);
    }
  }

  private void end(ActorSystem<Void> system) {
    system.terminate();
    long limit = options.settings().stopTimeout().toMillis();
    try {
      system.getWhenTerminated().toCompletableFuture().get(limit, TimeUnit.MILLISECONDS);
    } catch (TimeoutException | ExecutionException e) {
      LOG.warn("the actors did not end within {} ms", limit);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    while (!started.isEmpty()) {
      AutoCloseable part = started.pop();
      try {
        part.close();
      } catch (Exception e) {
        LOG.warn("{} did not stop cleanly", List.of(part), e);
      }
    }
  }
}
