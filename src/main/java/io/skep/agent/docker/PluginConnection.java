package io.skep.agent.docker;

import com.github.dockerjava.httpclient5.ApacheDockerHttpClient;
import com.github.dockerjava.transport.DockerHttpClient;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import java.io.IOException;
import java.net.SocketException;
import java.net.URI;
import java.util.Map;

/** An HTTP client for the methods of a Docker plugin. Calls block, and may be interrupted. */
final class PluginConnection implements AutoCloseable {
  /** Large enough for the largest secret in base64. */
  static final int MAX_RESPONSE_BYTES = 1 << 20;

  private static final String MEDIA_TYPE = "application/vnd.docker.plugins.v1.2+json";

  private final URI address;
  private final DockerHttpClient http;

  static final class Reply {
    final int status;
    final byte[] body;

    Reply(int status, byte[] body) {
      this.status = status;
      this.body = body;
    }
  }

  PluginConnection(URI address) {
    this.address = address;
    http = new ApacheDockerHttpClient.Builder().dockerHost(address).build();
  }

  Reply post(String method, byte[] json) throws PluginException {
    Request request =
        Request.builder()
            .method(Request.Method.POST)
            .path(method)
            .headers(Map.of("Accept", MEDIA_TYPE, "Content-Type", "application/json"))
            .bodyBytes(json)
            .build();
    try (Response response = http.execute(request)) {
      byte[] body = response.getBody().readNBytes(MAX_RESPONSE_BYTES + 1);
      if (body.length > MAX_RESPONSE_BYTES) {
        throw new PluginException(
            "sent too long an answer (expected: at most " + MAX_RESPONSE_BYTES + " bytes)");
      }
      return new Reply(response.getStatusCode(), body);
    } catch (IOException | RuntimeException e) {
      throw failure(e);
    }
  }

  /** Passes on only socket error messages, because the HTTP parser's might quote a secret. */
  private PluginException failure(Exception thrown) {
    for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
      if (cause instanceof SocketException) {
        return new PluginException("cannot be reached at " + address + ": " + cause.getMessage());
      }
    }
    return new PluginException("at " + address + " sent no complete HTTP response");
  }

  @Override
  public void close() {
    try {
      http.close();
    } catch (IOException e) {
      // Ignored: the response has been read, and the connection is not reused.
    }
  }
}
