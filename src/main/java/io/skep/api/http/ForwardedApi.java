package io.skep.api.http;

import io.skep.api.http.message.Duplex;
import io.skep.model.Principal;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Serves requests that another manager forwards, on behalf of that manager's client. */
public final class ForwardedApi {
  /**
   * The header in which a manager names the client that sent the request. It is removed from
   * requests that come from clients.
   */
  public static final String PRINCIPAL_HEADER = "X-Skep-Principal";

  /** The header with the request's id on the manager that received it. */
  public static final String REQUEST_ID_HEADER = "X-Skep-Request";

  /**
   * The header of a request that was sent to a previous leader without a response: the index of an
   * event from before that attempt.
   */
  public static final String AFTER_INDEX_HEADER = "X-Skep-After";

  private static final Set<String> MANAGER_ONLY_HEADERS =
      Set.of(
          PRINCIPAL_HEADER.toLowerCase(Locale.ROOT),
          REQUEST_ID_HEADER.toLowerCase(Locale.ROOT),
          AFTER_INDEX_HEADER.toLowerCase(Locale.ROOT));

  private final RequestDispatcher handling;
  private final ApiService engineOnlyService;
  private final PassThrough engine;
  private final ClientQuotas tunnelQuotas;

  /** Whether only managers may send this header; the name must be in lower case. */
  static boolean isManagerOnly(String header) {
    return MANAGER_ONLY_HEADERS.contains(header);
  }

  public ForwardedApi(Router router, ActorSystem<?> system) {
    this(router, new NotFoundHandler(), system);
  }

  /** Also serves {@code engine} to managers that open a tunnel; see {@link #serveEngine}. */
  public ForwardedApi(Router router, PassThrough engine, ActorSystem<?> system) {
    this.engine = engine;
    this.engineOnlyService =
        new ApiService(system, Router.builder().build(), engine::oldestVersion);
    this.tunnelQuotas = new ClientQuotas(engineOnlyService.limits(), System::nanoTime);
    this.handling = RequestDispatcher.forForwardedRequests(router, system);
  }

  /**
   * Handles a request as if its client had sent it to this manager.
   *
   * @param principal the client of the other manager
   */
  public CompletionStage<HttpResponse> handle(HttpRequest request, Principal principal) {
    return handle(request, principal, () -> false);
  }

  /** Handles a request, and aborts long-running work once {@code clientLeft} is true. */
  public CompletionStage<HttpResponse> handle(
      HttpRequest request, Principal principal, BooleanSupplier clientLeft) {
    return handling.handle(request, principal, clientLeft);
  }

  /**
   * Passes the requests in a tunnel to this node's engine, until it ends. The manager at the other
   * end has authorized them.
   */
  public void serveEngine(Duplex tunnel) {
    ApiPeer peer = new ApiPeer(Principal.system("tunnel"), true, null);
    try (ClientQuotas.Connection quota = tunnelQuotas.connect(peer.principal(), true)) {
      new ClientConnection(tunnel, peer, RequestFilter.NONE, engineOnlyService, engine, quota)
          .run();
    }
  }
}
