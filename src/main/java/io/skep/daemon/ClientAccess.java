package io.skep.daemon;

import io.skep.agent.usage.UsageSettings;
import io.skep.api.access.AccessControl;
import io.skep.api.access.AccessLog;
import io.skep.api.access.AccessRoutes;
import io.skep.api.access.Identities;
import io.skep.api.access.RecordingFilter;
import io.skep.api.access.ServerCertificate;
import io.skep.api.access.Sessions;
import io.skep.api.data.VolumeSurveys;
import io.skep.api.exec.NodeEngines;
import io.skep.api.exec.TaskProxy;
import io.skep.api.exec.TerminalRoutes;
import io.skep.api.gate.Gate;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiServer;
import io.skep.api.http.ListenAddress;
import io.skep.api.http.RequestFilter;
import io.skep.api.http.Router;
import io.skep.api.inventory.ImageQuestions;
import io.skep.api.inventory.NodeInventories;
import io.skep.api.proxy.EngineProxy;
import io.skep.api.run.RunOrders;
import io.skep.api.run.RunRoutes;
import io.skep.api.ui.DetailRoutes;
import io.skep.api.ui.OverviewRoute;
import io.skep.api.ui.RunsRoute;
import io.skep.api.ui.TimelineRoute;
import io.skep.api.ui.UiRoutes;
import io.skep.api.usage.HostsRoute;
import io.skep.api.usage.UsageQuestions;
import io.skep.api.usage.UsageRoutes;
import io.skep.audit.record.RequestLog;
import io.skep.daemon.manager.SwarmManager;
import io.skep.daemon.peers.EngineTunnels;
import io.skep.daemon.settings.Settings;
import io.skep.daemon.swarm.RecordsToLeader;
import io.skep.daemon.swarm.SwarmHost;
import io.skep.daemon.swarm.SwarmNode;
import io.skep.node.DataDirectory;
import io.skep.state.LiveView;
import io.skep.timer.SteadyClock;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Wires up client access to the API: authentication, access control, the request log, the
 * dashboard, and proxying to the engines of other nodes.
 */
final class ClientAccess {
  private final SwarmHost host;
  private final Gate gate;
  private final Settings settings;
  private final Sessions sessions = new Sessions(new SteadyClock());
  private final Identities identities;
  private final TaskProxy tasks;
  private final EngineProxy engine;
  private final RequestLog records;
  private final CompletableFuture<ApiServer> server = new CompletableFuture<>();

  ClientAccess(SwarmHost host, EngineProxy engine, DataDirectory data, Settings settings) {
    this.host = host;
    this.gate = new Gate(host);
    this.settings = settings;
    this.engine = engine;
    this.records =
        new RequestLog(
            data.swarm(),
            host::member,
            new RecordsToLeader(host),
            new SteadyClock(),
            RequestLog.MOST_BYTES);
    this.identities = new Identities(host, sessions, data.swarm().resolve("access.enabled"));
    this.tasks =
        new TaskProxy(new NodeEngines(host, engine, node -> tunnels(host).open(gate, node)));
  }

  /** Adds the routes that the leader serves to other managers. */
  static void addInternal(Router.Builder routes, SwarmHost host) {
    Gate gate = new Gate(host);
    new AccessLog(gate).addTo(routes);
    new AccessRoutes(gate).addInternal(routes);
    routes.post(EngineTunnels.ASK, gate.leading(request -> tunnels(host).ask(request)));
    usage(gate, host).addTo(routes);
    new NodeInventories(gate).addTo(routes);
    new VolumeSurveys(gate).addTo(routes);
    ImageQuestions.addTo(routes, gate);
    new RunOrders(gate, host::leases).addTo(routes);
  }

  private static UsageQuestions usage(Gate gate, SwarmHost host) {
    return new UsageQuestions(gate, () -> manager(host).questions());
  }

  private static EngineTunnels tunnels(SwarmHost host) {
    return manager(host).tunnels();
  }

  private static SwarmManager manager(SwarmHost host) {
    return host.membership()
        .flatMap(SwarmNode::manager)
        .orElseThrow(() -> new ApiException(503, Gate.NO_MANAGER));
  }

  void addTo(Router.Builder routes, Executor threads) {
    new AccessRoutes(gate).addViews(routes, identities);
    new TerminalRoutes(tasks, threads).addTo(routes);
    new RunRoutes(gate, new RunOrders(gate, host::leases), tasks.engines()).addTo(routes);
    new OverviewRoute(gate, identities, threads).addTo(routes);
    new DetailRoutes(gate, identities::rights).addTo(routes);
    new TimelineRoute(gate).addTo(routes);
    new RunsRoute(gate, threads).addTo(routes);
    Duration interval = UsageSettings.of(settings.all()).interval();
    new UsageRoutes(gate, usage(gate, host), identities::rights, interval, threads).addTo(routes);
    new HostsRoute(gate, usage(gate, host), identities::rights, threads).addTo(routes);
    new UiRoutes(
            gate,
            sessions,
            address -> server.join().addGuardedPort(address, null),
            settings.all().getConfig("skep.oidc"),
            threads)
        .addTo(routes);
  }

  RequestFilter filter() {
    return new RecordingFilter(
        new AccessControl(host, identities, tasks, engine), records, host, engine, sessions);
  }

  RequestLog records() {
    return records;
  }

  Identities identities() {
    return identities;
  }

  NodeEngines engines() {
    return tasks.engines();
  }

  void follow(LiveView live) {
    identities.follow(live);
  }

  /** Gives the configured group access to the sockets, and opens the TLS port if one is set. */
  void open(ApiServer started) throws IOException {
    server.complete(started);
    started.giveSocketsTo(settings.all().getString("skep.api.socket-group"));
    Optional<ListenAddress.Tcp> address = settings.tlsAddress();
    if (address.isPresent()) {
      started.addGuardedPort(
          address.get(), new ServerCertificate(host, settings.all().getConfig("skep.tls")));
    }
  }
}
