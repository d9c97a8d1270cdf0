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
  public static final String PRINCIPAL = "X-Skep-Principal";

  /** The header with the request's id on the manager that received it. */
  public static final String REQUEST = "X-Skep-Request";

  /**
   * The header of a request that was sent to a previous leader without a response: the index of an
   * event from before that attempt.
   */
  public static final String AFTER = "X-Skep-After";

  private static final Set<String> OF_MANAGERS =
      Set.of(
          PRINCIPAL.toLowerCase(Locale.ROOT),
          REQUEST.toLowerCase(Locale.ROOT),
          AFTER.toLowerCase(Locale.ROOT));

  private final RequestHandling handling;
  private final ApiService noRoutes;
  private final PassThrough engine;
  private final Allowances tunnels;

  /** Whether only managers may send this header; the name must be in lower case. */
  static boolean isOfManagers(String header) {
    return OF_MANAGERS.contains(header);
  }

  public ForwardedApi(Router router, ActorSystem<?> system) {
    this(router, new NotFoundHandler(), system);
  }

  /** Also serves {@code engine} to managers that open a tunnel; see {@link #serveEngine}. */
  public ForwardedApi(Router router, PassThrough engine, ActorSystem<?> system) {
    this.engine = engine;
    this.noRoutes = new ApiService(system, Router.builder().build(), engine::oldestVersion);
    this.tunnels = new Allowances(noRoutes.limits(), System::nanoTime);
    this.handling = RequestHandling.ofManagers(router, system);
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
    try (Allowances.Connection allowance = tunnels.connect(peer.principal(), true)) {
      new ClientConnection(tunnel, peer, RequestFilter.NONE, noRoutes, engine, allowance).run();
    }
  }
}
