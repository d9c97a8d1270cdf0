package io.skep.daemon.warmup;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.httpclient5.ApacheDockerHttpClient;
import com.github.dockerjava.transport.DockerHttpClient;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import com.github.dockerjava.transport.DockerHttpClient.Request.Method;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import io.skep.agent.memory.InMemoryEngine;
import io.skep.agent.memory.Program;
import io.skep.daemon.Daemon;
import io.skep.daemon.settings.DaemonOptions;
import io.skep.daemon.settings.Settings;
import io.skep.model.NodePorts;
import io.skep.model.json.PlainJson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A Skep daemon with simulated containers and an API client, run to build the CDS archive. */
final class TrainingNode implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TrainingNode.class);
  private static final Set<Integer> RAFT_PORTS = ConcurrentHashMap.newKeySet();

  private final String name;
  private final String address;
  private final Daemon daemon;
  private final DockerHttpClient client;
  private boolean closed;

  private TrainingNode(String name, String address, Daemon daemon, URI socket) {
    this.name = name;
    this.address = address;
    this.daemon = daemon;
    this.client = new ApacheDockerHttpClient.Builder().dockerHost(socket).build();
  }

  /** Starts a node on a free loopback port and on a socket in the directory. */
  static TrainingNode start(Path directory, String name) throws IOException {
    String socket = "unix://" + directory.resolve(name + ".sock");
    Daemon daemon =
        Daemon.start(
            new DaemonOptions(
                directory.resolve(name),
                List.of(DaemonOptions.parseAddress("socket", socket)),
                DaemonOptions.parseAddress(
                    "engine", "unix://" + directory.resolve("no-engine.sock")),
                new InMemoryEngine(InstantSource.system())
                    .withImage("training:1", Program.runsUntilStopped()),
                Settings.load(null).validated(),
                null,
                Optional.empty()));
    return new TrainingNode(name, "127.0.0.1:" + freePort(), daemon, URI.create(socket));
  }

  void initSwarmWithService() {
    post(
        "/swarm/init",
        "{\"ListenAddr\":\"%s\",\"AdvertiseAddr\":\"127.0.0.1\"}".formatted(address));
    post("/services/create", serviceSpec("training", 6));
  }

  static String serviceSpec(String name, int replicas) {
    return """
    {"Name":"%s","TaskTemplate":{"ContainerSpec":{"Image":"training:1"}},\
    "Mode":{"Replicated":{"Replicas":%d}}}\
    """
        .formatted(name, replicas);
  }

  /** Returns a free control port whose derived Raft port differs from those of other nodes. */
  static int freePort() throws IOException {
    while (true) {
      try (ServerSocket probe = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
        if (RAFT_PORTS.add(new NodePorts(probe.getLocalPort()).raft())) {
          return probe.getLocalPort();
        }
      }
    }
  }

  String name() {
    return name;
  }

  void join(TrainingNode other, String role) {
    String token = other.get("/swarm").path("JoinTokens").path(role).asText();
    post(
        "/swarm/join",
        """
        {"ListenAddr":"%s","AdvertiseAddr":"127.0.0.1","RemoteAddrs":["%s"],"JoinToken":"%s"}\
        """
            .formatted(address, other.address, token));
  }

  void promoteWorker() {
    for (JsonNode node : get("/nodes")) {
      if ("worker".equals(node.path("Spec").path("Role").asText())) {
        post(
            "/nodes/%s/update?version=%d"
                .formatted(node.path("ID").asText(), node.path("Version").path("Index").asLong()),
            "{\"Role\":\"manager\",\"Availability\":\"active\"}");
      }
    }
  }

  /** Waits until the node is a manager. Needs no sleep, because each error response is slow. */
  void awaitManager() {
    while (get("/nodes").isNull()) {
      LOG.info("{} is not yet a manager", name);
    }
  }

  long serviceVersion(String service) {
    return get("/services/" + service).path("Version").path("Index").asLong();
  }

  JsonNode get(String path) {
    return send(Method.GET, path, null);
  }

  JsonNode post(String path, String body) {
    return send(Method.POST, path, body);
  }

  void delete(String path) {
    send(Method.DELETE, path, null);
  }

  /** Sends a request. Error responses are expected and give a null node. */
  private JsonNode send(Method method, String path, @Nullable String body) {
    Request.Builder request = Request.builder().method(method).path(path);
    if (body != null) {
      request
          .headers(Map.of("Content-Type", "application/json"))
          .bodyBytes(body.getBytes(StandardCharsets.UTF_8));
    }
    try (Response response = client.execute(request.build())) {
      byte[] bytes = response.getBody().readAllBytes();
      LOG.info("{}: {} {}: {}", name, method, path, response.getStatusCode());
      boolean json =
          response.getStatusCode() < 300 && bytes.length > 0 && "{[".indexOf(bytes[0]) >= 0;
      return json ? PlainJson.MAPPER.readTree(bytes) : PlainJson.MAPPER.nullNode();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() throws IOException {
    if (!closed) {
      closed = true;
      client.close();
      daemon.close();
    }
  }
}
