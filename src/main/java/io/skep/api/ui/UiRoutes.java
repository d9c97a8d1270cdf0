package io.skep.api.ui;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.Config;
import io.skep.api.access.Sessions;
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Handler;
import io.skep.api.http.Json;
import io.skep.api.http.ListenAddress;
import io.skep.api.http.Router;
import java.io.IOException;
import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Serves the dashboard at {@code /ui}, and its sign-in by one-time link or OpenID Connect. A
 * session is a bearer token rather than a cookie, because browsers would also send a cookie to all
 * other ports of the host.
 */
public final class UiRoutes {
  private static final int MAX_OPEN_PORTS = 16;
  private static final int MAX_PORT = 65_535;

  /** The loopback ports that were opened, by number. They stay open until the daemon stops. */
  private final SequencedMap<Integer, ListenAddress> opened = new LinkedHashMap<>();

  /** Opens an API port whose clients must present a token. */
  public interface PortOpener {
    ListenAddress open(ListenAddress.Tcp address) throws IOException;
  }

  private final ManagerGate gate;
  private final Sessions sessions;
  private final PortOpener portOpener;
  private final Config oidcSettings;
  private final Executor blockingExecutor;

  public UiRoutes(
      ManagerGate gate,
      Sessions sessions,
      PortOpener portOpener,
      Config oidcSettings,
      Executor blockingExecutor) {
    this.gate = gate;
    this.sessions = sessions;
    this.portOpener = portOpener;
    this.oidcSettings = oidcSettings;
    this.blockingExecutor = blockingExecutor;
  }

  public void addTo(Router.Builder routes) {
    routes
        .get("/ui", blocking(request -> redirect("/ui/")))
        .get("/ui/", blocking(request -> UiAssets.serve("index.html")))
        .post("/ui/session", blocking(this::createSession))
        .get("/ui/oidc/login", blocking(request -> new OpenIdConnect(oidcSettings).login()))
        .get(
            "/ui/oidc/callback",
            blocking(request -> new OpenIdConnect(oidcSettings).callback(request, sessions)))
        .get("/ui/{file*}", blocking(request -> UiAssets.serve(request.variable("file"))))
        .post("/skep/v1/ui/links", blocking(this::createLink))
        .delete(
            "/skep/v1/ui/session",
            blocking(
                request -> {
                  sessions.signOut(request.principal());
                  return ApiResponse.empty(204);
                }));
  }

  private Handler blocking(Function<ApiRequest, ApiResponse> handler) {
    return request -> CompletableFuture.supplyAsync(() -> handler.apply(request), blockingExecutor);
  }

  static ApiResponse redirect(String location) {
    return ApiResponse.empty(302).with("Location", location).with("Cache-Control", "no-store");
  }

  /** Exchanges a sign-in link's code for a session token, and says if OIDC is available. */
  private ApiResponse createSession(ApiRequest request) {
    return ApiResponse.json(
        200,
        Json.object()
            .put("token", sessions.redeem(request.json().path("link").asText()).orElse(null))
            .put("oidc", !oidcSettings.getString("issuer").isEmpty()));
  }

  private synchronized ApiResponse createLink(ApiRequest request) {
    gate.activeSwarm(); // throws unless this node is a manager
    ListenAddress loopback = loopback(request.json().path("port"));
    return ApiResponse.json(
        201,
        Map.of(
            "url",
            loopback.toString().replace("tcp:", "http:")
                + "/ui/#link="
                + sessions.createOneTimeCode(request.principal(), List.of())));
  }

  /** Returns the requested loopback port, opening it if needed; none or 0 means any port. */
  private ListenAddress loopback(JsonNode requestedPort) {
    int port =
        requestedPort.isMissingNode() || requestedPort.isNull() ? 0 : requestedPort.asInt(-1);
    if (port < 0 || port > MAX_PORT) {
      throw new ApiException(
          400, "port: " + requestedPort + " (expected: 1 to 65535, or 0 for any)");
    }
    ListenAddress existing =
        port == 0 && !opened.isEmpty() ? opened.firstEntry().getValue() : opened.get(port);
    if (existing != null) {
      return existing;
    }
    if (opened.size() >= MAX_OPEN_PORTS) {
      throw new ApiException(
          400,
          "port: " + port + " (expected: one of those that are open, " + opened.keySet() + ")");
    }
    try {
      ListenAddress address =
          portOpener.open(new ListenAddress.Tcp(InetAddress.getLoopbackAddress(), port));
      opened.put(address instanceof ListenAddress.Tcp tcp ? tcp.port() : port, address);
      return address;
    } catch (IOException | IllegalArgumentException e) {
      throw new ApiException(400, String.valueOf(e.getMessage()));
    }
  }
}
