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
  /** Names the client whose request a manager forwards. Removed from clients' own requests. */
  public static final String PRINCIPAL_HEADER = "X-Skep-Principal";

  /** The header with the request's id on the manager that received it. */
  public static final String REQUEST_ID_HEADER = "X-Skep-Request";

  /** On a resend after a leader did not respond: a log index from before the first attempt. */
  public static final String AFTER_INDEX_HEADER = "X-Skep-After";

  private static final Set<String> MANAGER_ONLY_HEADERS =
      Set.of(
          PRINCIPAL_HEADER.toLowerCase(Locale.ROOT),
          REQUEST_ID_HEADER.toLowerCase(Locale.ROOT),
          AFTER_INDEX_HEADER.toLowerCase(Locale.ROOT));

  private final RequestDispatcher dispatcher;
  private final ApiService engineOnlyService;
  private final EngineUpstream engine;
  private final ClientQuotas tunnelQuotas;

  /** Whether only managers may send this header; the name must be in lower case. */
  static boolean isManagerOnly(String header) {
    return MANAGER_ONLY_HEADERS.contains(header);
  }

  public ForwardedApi(Router router, ActorSystem<?> system) {
    this(router, new NotFoundHandler(), system);
  }

  /** Also passes requests to the Docker Engine for managers that open a tunnel. */
  public ForwardedApi(Router router, EngineUpstream engine, ActorSystem<?> system) {
    this.engine = engine;
    this.engineOnlyService =
        new ApiService(system, Router.builder().build(), engine::oldestVersion);
    this.tunnelQuotas = new ClientQuotas(engineOnlyService.limits(), System::nanoTime);
    this.dispatcher = RequestDispatcher.forForwardedRequests(router, system);
  }

  /** Handles a request as if {@code principal}, the other manager's client, had sent it here. */
  public CompletionStage<HttpResponse> handle(HttpRequest request, Principal principal) {
    return handle(request, principal, () -> false);
  }

  /** Handles a request, and aborts long-running work once {@code clientLeft} is true. */
  public CompletionStage<HttpResponse> handle(
      HttpRequest request, Principal principal, BooleanSupplier clientLeft) {
    return dispatcher.handle(request, principal, clientLeft);
  }

  /** Passes a tunnel's requests, which the other manager has authorized, to the Docker Engine. */
  public void serveEngine(Duplex tunnel) {
    // The peer counts as local (true), so it need not authenticate.
    ApiPeer peer = new ApiPeer(Principal.system("tunnel"), true, null);
    try (ClientQuotas.Connection quota = tunnelQuotas.connect(peer.principal(), true)) {
      new ClientConnection(tunnel, peer, RequestFilter.NONE, engineOnlyService, engine, quota)
          .run();
    }
  }
}
