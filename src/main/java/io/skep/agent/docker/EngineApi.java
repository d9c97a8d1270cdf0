package io.skep.agent.docker;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.github.dockerjava.httpclient5.ApacheDockerHttpClient;
import com.github.dockerjava.transport.DockerHttpClient;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import com.github.dockerjava.transport.DockerHttpClient.Request.Method;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import io.skep.agent.engine.EngineException;
import io.skep.model.input.AddressText;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP client for Docker Engine, using the highest API version that both sides support. Calls
 * block, may be interrupted, and throw {@link EngineException}.
 */
final class EngineApi implements Closeable {
  static final ObjectMapper JSON =
      JsonMapper.builder().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();

  private static final Duration PING_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
  private static final int MAX_CONNECTIONS = 4096;
  private static final Pattern REGISTRY_STATUS =
      Pattern.compile("unexpected status(?: from \\w+ request to \\S+)?: (\\d{3})\\b");

  private final URI engine;
  private final DockerHttpClient http;
  private volatile @Nullable EngineApiVersion version;

  EngineApi(URI address) {
    engine = dialAddress(address);
    http =
        new ApacheDockerHttpClient.Builder()
            .dockerHost(engine)
            .maxConnections(MAX_CONNECTIONS)
            .connectionTimeout(CONNECT_TIMEOUT)
            .build();
  }

  private static URI dialAddress(URI address) {
    String host = Objects.requireNonNullElse(address.getHost(), "");
    String dialHost = AddressText.connectableHost(host);
    String format = dialHost.contains(":") ? "%s://[%s]:%d" : "%s://%s:%d";
    return dialHost.equals(host)
        ? address
        : URI.create(format.formatted(address.getScheme(), dialHost, address.getPort()));
  }

  /** Returns the negotiated API version. Negotiates again after a connection failure. */
  EngineApiVersion version() {
    EngineApiVersion cached = version;
    if (cached == null) {
      try (Response response = execute(request(Method.GET, "/version"))) {
        JsonNode engine = read(response);
        cached =
            EngineApiVersion.negotiate(
                engine.path("ApiVersion").asText(), engine.path("MinAPIVersion").asText("1.12"));
        version = cached;
      }
    }
    return cached;
  }

  JsonNode get(String path, QueryString queryString) {
    try (Response response = open(Method.GET, path, queryString, null, Map.of())) {
      return read(response);
    }
  }

  Optional<JsonNode> find(String path) {
    try {
      return Optional.of(get(path, QueryString.NONE));
    } catch (EngineException e) {
      if (e.kind() == EngineException.Kind.NOT_FOUND) {
        return Optional.empty();
      }
      throw e;
    }
  }

  static MappingIterator<JsonNode> values(Response response) throws IOException {
    return JSON.readerFor(JsonNode.class).readValues(response.getBody());
  }

  JsonNode post(String path, QueryString queryString, @Nullable JsonNode body) {
    try (Response response = open(Method.POST, path, queryString, body, Map.of())) {
      return read(response);
    }
  }

  void delete(String path, QueryString queryString) {
    open(Method.DELETE, path, queryString, null, Map.of()).close();
  }

  /** Opens a streaming response; the caller closes it. */
  Response stream(
      Method method, String path, QueryString queryString, Map<String, String> headers) {
    return open(method, path, queryString, null, headers);
  }

  private Response open(
      Method method,
      String path,
      QueryString queryString,
      @Nullable JsonNode body,
      Map<String, String> headers) {
    Request.Builder request = request(method, "/v" + version() + path + queryString);
    Map<String, String> allHeaders = new HashMap<>(headers);
    if (body != null) {
      allHeaders.put("Content-Type", "application/json");
      request.bodyBytes(bytes(body));
    }
    Response response = execute(request.headers(allHeaders));
    int status = response.getStatusCode();
    if (status >= 400) {
      try (response) {
        throw toException(status, withRegistryErrorCode(status, errorMessage(response)));
      }
    }
    return response;
  }

  private static Request.Builder request(Method method, String path) {
    return Request.builder().method(method).path(path);
  }

  private static byte[] bytes(JsonNode body) {
    try {
      return JSON.writeValueAsBytes(body);
    } catch (IOException e) {
      throw new IllegalStateException("a JSON tree that cannot be written", e);
    }
  }

  private Response execute(Request.Builder request) {
    try {
      return http.execute(request.build());
    } catch (RuntimeException e) {
      // docker-java wraps the cause.
      throw connectionFailed(Objects.requireNonNullElse(e.getCause(), e));
    }
  }

  private JsonNode read(Response response) {
    try {
      byte[] body = response.getBody().readAllBytes();
      return body.length == 0 ? JSON.nullNode() : JSON.readTree(body);
    } catch (IOException e) {
      throw connectionFailed(e);
    }
  }

  /** Wraps a connection failure. Forgets the API version, in case the engine is being upgraded. */
  EngineException connectionFailed(Throwable cause) {
    version = null;
    String message = Objects.requireNonNullElse(cause.getMessage(), "the connection was closed");
    boolean isStopped =
        message.endsWith("No such file or directory") || message.endsWith("Connection refused");
    return EngineException.unavailable(
        isStopped ? EngineException.NOT_RUNNING_MESSAGE : "engine: " + message, cause);
  }

  private static String errorMessage(Response response) {
    try {
      String body = new String(response.getBody().readAllBytes(), StandardCharsets.UTF_8);
      String message = body.startsWith("{") ? JSON.readTree(body).path("message").asText() : body;
      return message.strip();
    } catch (IOException e) {
      return "status " + response.getStatusCode() + " and " + e.getMessage();
    }
  }

  /**
   * Maps an error response to an exception. An engine that is shutting down still serves open
   * connections, but fails all requests. Such a failure counts as unavailable, so that the call is
   * retried after the engine has restarted.
   */
  private EngineException toException(int status, String message) {
    return switch (status) {
      case 404 -> EngineException.notFound(message);
      case 409 -> EngineException.conflict(message);
      case 502, 503, 504 -> EngineException.unavailable(message);
      default ->
          isListening()
              ? EngineException.refused(message)
              : EngineException.unavailable("the engine is stopping: " + message);
    };
  }

  /**
   * Prefixes a registry's error in an engine response with {@code unauthorized} or {@code denied},
   * as the classic image store does. The containerd store passes on only the registry's message or
   * status line, in which {@link io.skep.model.image.PullFailure} cannot recognize a rejected
   * login.
   */
  static String withRegistryErrorCode(int status, String message) {
    Matcher line = REGISTRY_STATUS.matcher(message);
    int registryStatus =
        line.find()
            ? Integer.parseInt(line.group(1))
            : message.startsWith("error from registry: ") ? status : 0;
    return switch (registryStatus) {
      case 401 -> "unauthorized: " + message.replaceFirst("^unknown: ", "");
      case 403 -> "denied: " + message.replaceFirst("^unknown: ", "");
      default -> message;
    };
  }

  /**
   * Throws if the engine is shutting down. Such an engine would still begin to start a container
   * and leave its file system mounted, so that the container could never be removed.
   */
  void requireNotStopping() {
    if (!isListening()) {
      throw EngineException.unavailable("the engine is stopping or has stopped");
    }
  }

  /** Opens a connection that is not in the pool. */
  SocketChannel connect() throws IOException {
    SocketAddress address =
        "unix".equals(engine.getScheme())
            ? UnixDomainSocketAddress.of(engine.getPath())
            : new InetSocketAddress(engine.getHost(), engine.getPort());
    return SocketChannel.open(address);
  }

  /** Pings on a new connection. Connecting alone proves nothing: systemd keeps the socket open. */
  private boolean isListening() {
    try (SocketChannel channel = connect();
        Selector selector = Selector.open()) {
      channel.write(StandardCharsets.US_ASCII.encode("GET /_ping HTTP/1.0\r\n\r\n"));
      channel.configureBlocking(false).register(selector, SelectionKey.OP_READ);
      return selector.select(PING_TIMEOUT.toMillis()) > 0
          && channel.read(ByteBuffer.allocate(1024)) > 0;
    } catch (IOException e) {
      return false;
    }
  }

  @Override
  public void close() throws IOException {
    http.close();
  }
}
