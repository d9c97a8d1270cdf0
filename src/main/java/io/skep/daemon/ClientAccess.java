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
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiServer;
import io.skep.api.http.ListenAddress;
import io.skep.api.http.RequestFilter;
import io.skep.api.http.Router;
import io.skep.api.inventory.ImageQueries;
import io.skep.api.inventory.NodeInventories;
import io.skep.api.proxy.EngineProxy;
import io.skep.api.run.RunLeaderRequests;
import io.skep.api.run.RunRoutes;
import io.skep.api.ui.DetailRoutes;
import io.skep.api.ui.OverviewRoute;
import io.skep.api.ui.RunsRoute;
import io.skep.api.ui.TimelineRoute;
import io.skep.api.ui.UiRoutes;
import io.skep.api.usage.HostsRoute;
import io.skep.api.usage.UsageQueries;
import io.skep.api.usage.UsageRoutes;
import io.skep.audit.record.RequestLog;
import io.skep.daemon.manager.SwarmManager;
import io.skep.daemon.peers.EngineTunnels;
import io.skep.daemon.settings.Settings;
import io.skep.daemon.swarm.AuditRecordSender;
import io.skep.daemon.swarm.SwarmHost;
import io.skep.daemon.swarm.SwarmNode;
import io.skep.node.DataDirectory;
import io.skep.state.LiveView;
import io.skep.timer.MonotonicClock;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Wires up client access to the API: authentication, access control, the request log, the
 * dashboard, and proxying to other nodes' engines. A {@link ManagerGate} forwards requests to the
 * leader. The leader passes queries and tunnel requests on to the nodes' agents.
 */
final class ClientAccess {
  private final SwarmHost host;
  private final ManagerGate gate;
  private final Settings settings;
  private final Sessions sessions = new Sessions(new MonotonicClock());
  private final Identities identities;
  private final TaskProxy taskProxy;
  private final EngineProxy engineProxy;
  private final RequestLog requestLog;
  private final CompletableFuture<ApiServer> server = new CompletableFuture<>();

  ClientAccess(SwarmHost host, EngineProxy engineProxy, DataDirectory data, Settings settings) {
    this.host = host;
    this.gate = new ManagerGate(host);
    this.settings = settings;
    this.engineProxy = engineProxy;
    this.requestLog =
        new RequestLog(
            data.swarmDir(),
            host::nodeId,
            new AuditRecordSender(host),
            new MonotonicClock(),
            RequestLog.MAX_SPOOL_BYTES);
    this.identities = new Identities(host, sessions, data.swarmDir().resolve("access.enabled"));
    this.taskProxy =
        new TaskProxy(new NodeEngines(host, engineProxy, node -> tunnels(host).open(gate, node)));
  }

  /** Adds the routes that the leader serves to other managers. */
  static void addInternal(Router.Builder routes, SwarmHost host) {
    ManagerGate gate = new ManagerGate(host);
    new AccessLog(gate).addTo(routes);
    new AccessRoutes(gate).addInternal(routes);
    routes.post(
        EngineTunnels.REQUEST_PATH, gate.onLeader(request -> tunnels(host).notifyNode(request)));
    usageQueries(gate, host).addTo(routes); // resource usage
    new NodeInventories(gate).addTo(routes); // nodes' volumes, paths, ports and containers
    new VolumeSurveys(gate).addTo(routes); // the state of nodes' local volumes
    ImageQueries.addTo(routes, gate);
    new RunLeaderRequests(gate, host::runLeases).addTo(routes); // one-off tasks (skep run)
  }

  private static UsageQueries usageQueries(ManagerGate gate, SwarmHost host) {
    return new UsageQueries(gate, () -> manager(host).agentQuestions());
  }

  private static EngineTunnels tunnels(SwarmHost host) {
    return manager(host).tunnels();
  }

  private static SwarmManager manager(SwarmHost host) {
    return host.runningNode()
        .flatMap(SwarmNode::manager)
        .orElseThrow(() -> new ApiException(503, ManagerGate.NO_MANAGER));
  }

  void addTo(Router.Builder routes, Executor executor) {
    new AccessRoutes(gate).addReadRoutes(routes, identities);
    new TerminalRoutes(taskProxy, executor).addTo(routes);
    new RunRoutes(gate, new RunLeaderRequests(gate, host::runLeases), taskProxy.engines())
        .addTo(routes);
    new OverviewRoute(gate, identities, executor).addTo(routes);
    new DetailRoutes(gate, identities::rights).addTo(routes);
    new TimelineRoute(gate).addTo(routes);
    new RunsRoute(gate, executor).addTo(routes); // the recent runs of a job
    Duration interval = UsageSettings.of(settings.all()).interval();
    new UsageRoutes(gate, usageQueries(gate, host), identities::rights, interval, executor)
        .addTo(routes);
    new HostsRoute(gate, usageQueries(gate, host), identities::rights, executor).addTo(routes);
    new UiRoutes(
            gate,
            sessions,
            address -> server.join().addAuthenticatedPort(address, null),
            settings.all().getConfig("skep.oidc"),
            executor)
        .addTo(routes);
  }

  RequestFilter filter() {
    return new RecordingFilter(
        new AccessControl(host, identities, taskProxy, engineProxy),
        requestLog,
        host,
        engineProxy,
        sessions);
  }

  RequestLog requestLog() {
    return requestLog;
  }

  Identities identities() {
    return identities;
  }

  NodeEngines engines() {
    return taskProxy.engines();
  }

  void watchPolicy(LiveView live) {
    identities.watchPolicy(live);
  }

  /** Gives the configured group access to the sockets, and opens the TLS port if one is set. */
  void open(ApiServer apiServer) throws IOException {
    server.complete(apiServer);
    apiServer.setSocketGroup(settings.all().getString("skep.api.socket-group"));
    Optional<ListenAddress.Tcp> address = settings.tlsAddress();
    if (address.isPresent()) {
      apiServer.addAuthenticatedPort(
          address.get(), new ServerCertificate(host, settings.all().getConfig("skep.tls")));
    }
  }
}
