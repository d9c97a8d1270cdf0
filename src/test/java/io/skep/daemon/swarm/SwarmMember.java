package io.skep.daemon.swarm;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.agent.memory.InMemoryEngine;
import io.skep.api.SkepApiRoutes;
import io.skep.api.SwarmApi;
import io.skep.api.audit.AuditRoutes;
import io.skep.api.audit.AuditSource;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ForwardedApi;
import io.skep.api.http.Handler;
import io.skep.api.http.Router;
import io.skep.api.proxy.EngineProxy;
import io.skep.ca.CertificateAuthority;
import io.skep.daemon.Daemon;
import io.skep.daemon.manager.SwarmManager;
import io.skep.daemon.settings.DaemonOptions;
import io.skep.daemon.settings.Settings;
import io.skep.entity.cluster.Cluster;
import io.skep.model.Principal;
import io.skep.node.DataDirectory;
import io.skep.node.StartupException;
import io.skep.node.SwarmState;
import io.skep.state.Versioned;
import io.skep.testbed.FreePorts;
import io.skep.testbed.TestSettings;
import io.skep.testbed.Wait;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** A node of a swarm in this JVM, with all its ports and an engine in memory. */
public final class SwarmMember implements AutoCloseable {
  private static final JsonMapper JSON = new JsonMapper();
  private static final Duration MEMORY = Duration.ofMinutes(1);
  private static final String API = "/v1.41";

  final ActorSystem<Void> actors = ActorSystem.create(Behaviors.empty(), "swarm-member");

  /** The last request for each path that another manager has forwarded to this one. */
  final Map<String, ApiRequest> forwarded = new ConcurrentHashMap<>();

  private final DataDirectory data;
  private final DaemonOptions options;
  private SwarmHost host;
  private ForwardedApi api;

  private SwarmMember(Path folder, Settings settings) {
    this.data = DataDirectory.lock(folder);
    this.options =
        new DaemonOptions(
            folder,
            List.of(),
            DaemonOptions.parseAddress("engine", "unix://" + folder.resolve("no-engine.sock")),
            new InMemoryEngine(InstantSource.system()),
            settings,
            null,
            Optional.empty());
    try {
      begin();
    } catch (StartupException e) {
      release();
      throw e;
    }
  }

  /** Creates the first manager of a new swarm. */
  public static SwarmMember founder(Path folder) {
    return founder(folder, TestSettings.of());
  }

  /** Creates the first manager of a new swarm, with these settings. */
  static SwarmMember founder(Path folder, Settings settings) {
    SwarmMember first = new SwarmMember(folder, settings);
    first.post("/swarm/init", "{%s}".formatted(addresses()));
    return first;
  }

  /** Starts a manager with its data on disk and other settings; returns once it leads. */
  public static SwarmMember back(Path folder, Settings settings) {
    SwarmMember manager = started(folder, settings);
    manager.manager().system().awaitLeadership(Wait.TIMEOUT);
    return manager;
  }

  /** Starts a node with its data on disk and other settings. */
  public static SwarmMember started(Path folder, Settings settings) {
    return new SwarmMember(folder, settings);
  }

  /**
   * Adds a node to the swarm of this one; returns once it has its role.
   *
   * @param role {@code Worker} or {@code Manager}, as for the join tokens
   */
  public SwarmMember joinedBy(Path folder, String role) {
    SwarmMember next = new SwarmMember(folder, options.settings());
    String join =
        "{%s,\"RemoteAddrs\":[\"%s\"],\"JoinToken\":\"%s\"}"
            .formatted(addresses(), state().controlAddress(), token(role));
    // A join continues in the background if it takes longer than the client waits.
    next.send(
        HttpRequest.POST(API + "/swarm/join").withEntity(ContentTypes.APPLICATION_JSON, join));
    await(role + " to join").until(() -> next.host.runningNode().isPresent());
    return next;
  }

  /** Returns the join token for this role. */
  public String token(String role) {
    return get("/swarm").at("/JoinTokens/" + role).asText();
  }

  private static String addresses() {
    return "\"ListenAddr\":\"127.0.0.1:%d\",\"AdvertiseAddr\":\"127.0.0.1\""
        .formatted(FreePorts.next());
  }

  private void begin() {
    host = new SwarmHost(options, data, InstantSource.system(), actors);
    EngineProxy engineProxy = EngineProxy.at(options.engine());
    Router passedOn = Daemon.forwardedRoutes(host, engineProxy, MEMORY);
    host.setForwardedApi(
        new ForwardedApi(Router.builder().include(passedOn, this::noting).build(), actors));
    Router.Builder routes = Router.builder();
    SwarmApi.addTo(routes, engineProxy, host, MEMORY);
    Executor readers = Executors.newVirtualThreadPerTaskExecutor();
    SkepApiRoutes.add(routes, host, MEMORY, readers);
    new AuditRoutes(
            host, () -> host.runningNode().flatMap(SwarmNode::manager).map(this::audit), readers)
        .addTo(routes);
    api = new ForwardedApi(routes.build(), actors);
    host.restore();
  }

  private Handler noting(String method, Handler handler) {
    return request -> {
      forwarded.put(method + " " + request.path(), request);
      return handler.handle(request);
    };
  }

  ActiveSwarm swarm() {
    return host.activeSwarm().orElseThrow();
  }

  /** Sends a request whose client leaves at once. */
  CompletionStage<HttpResponse> abandon(HttpRequest request) {
    return api.handle(request, Principal.user("root", 0), () -> true);
  }

  private AuditSource audit(SwarmManager in) {
    return new AuditSource(
        in.history(), in.system().view(), in.system().journal().log()::lastIndex);
  }

  /** Stops the swarm node and starts it again with its data on disk. */
  void restart() {
    host.close();
    begin();
    await("to lead or to follow").until(() -> manager().system().isCaughtUp());
  }

  SwarmHost host() {
    return host;
  }

  SwarmNode membership() {
    return host.runningNode().orElseThrow();
  }

  public SwarmManager manager() {
    return membership().requireManager();
  }

  public SwarmState state() {
    return membership().state();
  }

  /** Returns the CA that signs the swarm's certificates now. */
  CertificateAuthority authority() {
    Cluster cluster = cluster();
    return CertificateAuthority.of(
        root(),
        membership()
            .context()
            .keys()
            .secretCipher()
            .decrypt(Objects.requireNonNull(cluster.caKey())));
  }

  public String root() {
    return Objects.requireNonNull(cluster().tlsInfo().trustRoot());
  }

  private Cluster cluster() {
    Versioned<Cluster> cluster = manager().system().view().current().cluster();
    return Objects.requireNonNull(cluster).value();
  }

  /** Rotates the root CA, like {@code docker swarm ca --rotate}. */
  void rotate() {
    String before = root();
    JsonNode swarm = get("/swarm");
    ObjectNode spec = (ObjectNode) swarm.get("Spec");
    ((ObjectNode) spec.get("CAConfig")).put("ForceRotate", 1);
    post("/swarm/update?version=" + swarm.at("/Version/Index").asLong(), spec.toString());
    await().until(() -> !before.equals(root()) && cluster().rotation() == null);
  }

  /** Waits until this manager's view holds everything committed so far. */
  public void catchUp() {
    HttpRequest read = HttpRequest.GET(API + "/nodes");
    await("an answer of " + state().nodeId()).until(() -> send(read).status().isSuccess());
  }

  public JsonNode get(String path) {
    return answered(HttpRequest.GET(API + path));
  }

  public JsonNode post(String path, String body) {
    return answered(HttpRequest.POST(API + path).withEntity(ContentTypes.APPLICATION_JSON, body));
  }

  public void delete(String path) {
    answered(HttpRequest.DELETE(API + path));
  }

  private JsonNode answered(HttpRequest request) {
    HttpResponse answer = send(request);
    String body = text(answer);
    assertThat(answer.status().isSuccess()).as(body).isTrue();
    try {
      return body.isEmpty() ? JSON.nullNode() : JSON.readTree(body);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private HttpResponse send(HttpRequest request) {
    return await(api.handle(request, Principal.user("root", 0)).toCompletableFuture());
  }

  private String text(HttpResponse answer) {
    return await(answer.entity().toStrict(60_000, actors)).getData().utf8String();
  }

  @Override
  public void close() {
    host.close();
    release();
  }

  private void release() {
    actors.terminate();
    await(actors.getWhenTerminated());
    try {
      data.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
