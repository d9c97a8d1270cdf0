package io.skep.cli.client;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.httpclient5.ApacheDockerHttpClient;
import com.github.dockerjava.transport.DockerHttpClient;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import io.skep.cli.tunnel.SshTunnel;
import io.skep.model.Default;
import io.skep.model.Feature;
import io.skep.model.Release;
import io.skep.model.json.PlainJson;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** An HTTP client for Skep's or Docker's API. Error responses throw {@link CommandFailed}. */
public final class ApiClient implements AutoCloseable {

  private static final String STALE_HEADER = "X-Skep-Stale";
  private static final String EARLIER_IDS_HEADER = "X-Skep-Earlier";
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(60);

  /** Stays below an SSH server's default limit of ten sessions per connection. */
  private static final int MAX_SSH_SESSIONS = 6;

  private final Endpoint endpoint;
  private final DockerHttpClient client;
  private boolean isEngine;
  private @Nullable Consumer<String> onStale;
  private volatile String sameNameIds = "";

  private ApiClient(Endpoint endpoint, Duration readTimeout) {
    this.endpoint = endpoint;
    this.client =
        endpoint
            .socket()
            .filter(_ -> endpoint.tunnel().isEmpty())
            .<DockerHttpClient>map(socket -> new UnixSocketClient(socket.toString()))
            .orElseGet(() -> pooledClient(endpoint, readTimeout));
  }

  private static DockerHttpClient pooledClient(Endpoint endpoint, Duration readTimeout) {
    SSLContext tls = endpoint.sslContext();
    return new ApacheDockerHttpClient.Builder()
        .dockerHost(endpoint.uri())
        .sslConfig(tls == null ? null : () -> tls)
        .maxConnections(endpoint.tunnel().isPresent() ? MAX_SSH_SESSIONS : Integer.MAX_VALUE)
        .connectionTimeout(CONNECT_TIMEOUT)
        .responseTimeout(readTimeout)
        .build();
  }

  /** Creates a client with a read timeout, for responses that are not streamed. */
  public static ApiClient at(Endpoint endpoint) {
    return new ApiClient(endpoint, RESPONSE_TIMEOUT);
  }

  /** Creates a client with the certificates and token that the environment names. */
  public static ApiClient at(URI endpoint, Map<String, String> environment) {
    return at(Endpoint.at(endpoint.toString(), environment));
  }

  /** Creates a client for streaming responses, without a timeout on reads. */
  public static ApiClient streaming(Endpoint endpoint) {
    return new ApiClient(endpoint, Duration.ZERO);
  }

  /** Makes error messages name the Docker Engine instead of the Skep daemon. */
  public ApiClient asEngineClient() {
    isEngine = true;
    return this;
  }

  /** From now on, accepts responses from a manager that may be out of date, and reports why. */
  public void allowStale(Consumer<String> listener) {
    onStale = listener;
  }

  /** Prints a note if a response reported that earlier objects had the same name. */
  public void printReusedNameHint(String name, PrintWriter err) {
    if (!sameNameIds.isEmpty()) {
      err.println(
          "Note: to ask about an earlier object called %s, give its ID: %s"
              .formatted(name, sameNameIds.replace(",", ", ")));
      err.flush();
    }
  }

  public JsonNode get(String path) {
    return read(path, JsonTrees::read);
  }

  /** Streams the elements of a GET response's first array, which may not fit in the heap. */
  public void forEach(String path, Consumer<JsonNode> consumer) {
    var _ =
        read(
            path,
            body -> {
              JsonParser in = PlainJson.MAPPER.createParser(body);
              JsonToken token = in.nextToken();
              while (token != null && token != JsonToken.START_ARRAY) {
                token = in.nextToken();
              }
              while (in.nextToken() == JsonToken.START_OBJECT) {
                consumer.accept(in.readValueAsTree());
              }
              return in;
            });
  }

  /** Sends a GET request and prints the JSON of the response, indented, as it arrives. */
  public void print(String path, PrintWriter out) {
    var _ =
        read(
            path,
            body -> {
              JsonParser in = PlainJson.MAPPER.createParser(body);
              JsonGenerator indented =
                  PlainJson.MAPPER.createGenerator(out).useDefaultPrettyPrinter();
              in.nextToken();
              indented.copyCurrentStructure(in);
              indented.flush();
              return in;
            });
    out.println();
  }

  private interface BodyReader<T> {
    T read(InputStream body) throws IOException;
  }

  private <T> T read(String path, BodyReader<T> reader) {
    try (Response response = open(path)) {
      return reader.read(response.getBody());
    } catch (JsonProcessingException e) {
      throw new CommandFailed(
          endpoint + path + " did not answer with JSON: " + e.getOriginalMessage());
    } catch (IOException e) {
      throw connectionError(e);
    }
  }

  /** Like {@link #get(String)}, but accepts an error response too if it has this field. */
  public JsonNode get(String path, String field) {
    try (Response response = execute(Request.builder().method(Request.Method.GET).path(path))) {
      byte[] body = response.getBody().readAllBytes();
      JsonNode json = JsonTrees.read(new ByteArrayInputStream(body));
      if (json.has(field)) {
        return json;
      }
      throw new CommandFailed(
          errorMessage(response.getStatusCode(), body), response.getStatusCode());
    } catch (JsonProcessingException e) {
      throw new CommandFailed(
          endpoint + path + " did not answer with JSON: " + e.getOriginalMessage());
    } catch (IOException e) {
      throw connectionError(e);
    }
  }

  /**
   * Whether the swarm uses the new behavior of a default that a release has changed. A Skep daemon
   * before 0.5.0 does not send the header, and has the defaults of its own release.
   */
  public boolean hasAdoptedDefault(Default changed) {
    try (Response response = open("/_ping")) {
      String header = String.valueOf(response.getHeader(Default.HEADER));
      return changed.isAdoptedIn(
          header.matches("\\d{1,4}") ? Integer.parseInt(header) : releaseFormat(response));
    }
  }

  /** Fails if the daemon's release does not know the feature and would silently ignore it. */
  public void require(Feature feature) {
    try (Response response = open("/_ping")) {
      if (!feature.existsInFormat(releaseFormat(response))) {
        throw new CommandFailed(feature.unsupportedRejection().message());
      }
    }
  }

  /** Returns the daemon's storage format number, which orders releases, from its Server header. */
  private static int releaseFormat(Response response) {
    return Release.named(
            String.valueOf(response.getHeader("Server")).replaceFirst("^Skep/(\\S+).*", "$1"))
        .orElse(Release.CURRENT)
        .format();
  }

  /** Sends a GET request and returns the response for streaming; the caller closes it. */
  public Response open(String path) {
    return requireSuccess(execute(Request.builder().method(Request.Method.GET).path(path)));
  }

  /** Sends a request with a JSON body, which may be empty; the caller closes the response. */
  public Response send(Request.Method method, String path, String body) {
    return send(method, path, body, Map.of());
  }

  public Response send(
      Request.Method method, String path, String body, Map<String, String> headers) {
    Request.Builder request = Request.builder().method(method).path(path);
    headers.forEach(request::putHeader);
    if (!body.isEmpty()) {
      request.putHeader("Content-Type", "application/json");
      request.bodyBytes(body.getBytes(StandardCharsets.UTF_8));
    }
    return requireSuccess(execute(request));
  }

  /** Sends a request with a JSON body and returns the response's JSON; a missing node if empty. */
  public JsonNode call(Request.Method method, String path, String body) {
    try (Response response = send(method, path, body)) {
      return JsonTrees.read(response.getBody());
    } catch (IOException e) {
      throw connectionError(e);
    }
  }

  public JsonNode post(String path, JsonNode body) {
    return call(Request.Method.POST, path, body.toString());
  }

  public void postBytes(String path, byte[] body) {
    Request.Builder request = Request.builder().method(Request.Method.POST).path(path);
    request.putHeader("Content-Type", "application/octet-stream").bodyBytes(body);
    requireSuccess(execute(request)).close();
  }

  private Response requireSuccess(Response response) {
    int status = response.getStatusCode();
    if (status >= 200 && status < 300) {
      return response;
    }
    try (response;
        InputStream body = response.getBody()) {
      throw new CommandFailed(errorMessage(status, body.readAllBytes()), status);
    } catch (IOException e) {
      throw connectionError(e);
    }
  }

  private Response execute(Request.Builder request) {
    endpoint.openTunnel();
    endpoint.authorization().ifPresent(value -> request.putHeader("Authorization", value));
    String asOf = endpoint.envVariable(PastMoment.AS_OF_ENV); // asks for the state at a past time
    if (!asOf.isEmpty()) {
      request.putHeader(PastMoment.HEADER, asOf);
    }
    if (onStale != null) {
      request.putHeader(STALE_HEADER, "allowed");
    }
    try {
      Response response = client.execute(request.build());
      Optional.ofNullable(response.getHeader(EARLIER_IDS_HEADER))
          .ifPresent(ids -> sameNameIds = ids);
      if (onStale != null) {
        Optional.ofNullable(response.getHeader(STALE_HEADER)).ifPresent(onStale);
      }
      return response;
    } catch (RuntimeException e) {
      if (e.getCause() instanceof IOException cause) {
        throw connectionError(cause);
      }
      throw e;
    } catch (NoClassDefFoundError e) {
      // When Java cannot connect to a unix socket, the transport falls back to JNA, which the
      // client-only package does not include. Connect again to get the real error.
      try (SocketChannel _ =
          SocketChannel.open(UnixDomainSocketAddress.of(endpoint.uri().getPath()))) {
        throw connectionError(new IOException("the connection has failed", e));
      } catch (IOException cause) {
        throw connectionError(cause);
      }
    }
  }

  private CommandFailed connectionError(IOException cause) {
    if (isEngine) {
      return new CommandFailed(
          "the Docker Engine at " + endpoint + " does not answer. Is it running?");
    }
    return new CommandFailed(
        "cannot connect to the Skep daemon at "
            + endpoint
            + ": "
            + endpoint.tunnel().flatMap(SshTunnel::exitMessage).orElse(cause.getMessage())
            + ". "
            + connectionAdvice());
  }

  private String connectionAdvice() {
    try {
      Path socket = endpoint.socket().orElse(null);
      if (socket != null && !Files.isWritable(socket)) {
        return "It is open to the group %s; root can add you by: skep context --user %s"
            .formatted(Files.getAttribute(socket, "posix:group"), System.getProperty("user.name"));
      }
      return "Is it running?";
    } catch (IOException noSocket) {
      List<String> contexts = SwarmContext.names(DockerConfig.of(System.getenv()));
      return contexts.isEmpty()
          ? "Is it running?"
          : "Is it running? For a swarm on other hosts, add --context "
              + String.join(" or ", contexts);
    }
  }

  /** Returns an error response's {@code message} field, or else its status and body. */
  static String errorMessage(int status, byte[] body) {
    String text = new String(body, StandardCharsets.UTF_8).strip();
    try {
      JsonNode message = PlainJson.MAPPER.readTree(text).path("message");
      return message.isTextual()
          ? message.asText().replaceFirst("^rpc error: code = \\w+ desc = ", "")
          : status + ": " + text;
    } catch (JsonProcessingException e) {
      return status + ": " + text;
    }
  }

  @Override
  public void close() {
    try {
      client.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
