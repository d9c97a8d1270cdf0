package io.skep.transport;

import io.skep.access.Access;
import io.skep.ca.Identity;
import io.skep.model.Failures;
import io.skep.model.NodeId;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/**
 * The node-to-node ("control") routes for joining and for renewing certificates. A follower
 * forwards a join request to the leader, since the token in it is sufficient. A node must send a
 * renewal to the leader itself, because the node is authenticated by its TLS certificate.
 */
public final class JoinRoutes {
  public static final String CA_PATH = "/control/v1/ca";
  public static final String JOIN_PATH = "/control/v1/join";

  static final String REJOIN_PATH = "/control/v1/rejoin"; // renews an invalid certificate by token
  static final String RENEW_PATH = "/control/v1/renew";
  static final String POLICY_PATH = "/control/v1/certificate"; // the role and CA a node needs
  static final String MANAGERS_PATH = "/control/v1/managers";

  /** Query parameter: the log index of the last node removal that the caller has seen. */
  static final String KNOWN_INDEX_PARAM = "known";

  private static final int MISDIRECTED_REQUEST = 421;

  /** Set by a follower that forwards a request: the IP address of the original client. */
  private static final String FORWARDED_FOR_HEADER = "X-Skep-Passed-On";

  private static final String NO_LEADER =
      "rpc error: code = Unknown desc = The swarm does not have a leader. It's possible that"
          + " too few managers are online. Make sure more than half of the managers are online.";

  private final JoinService joinService;
  private final ControlClient client;

  private JoinRoutes(JoinService joinService, ControlClient client) {
    this.joinService = joinService;
    this.client = client;
  }

  /** {@code client} forwards requests to the leader, and authenticates as this manager. */
  public static ControlRoutes of(JoinService joinService, ControlClient client) {
    JoinRoutes routes = new JoinRoutes(joinService, client);
    return ControlRoutes.none()
        .with("GET", CA_PATH, Access.ANYONE, routes::rootCertificate)
        .with("POST", JOIN_PATH, Access.ANYONE, routes::join)
        .with("POST", REJOIN_PATH, Access.ANYONE, routes::rejoin)
        .with("POST", RENEW_PATH, Access.MEMBER, routes::renew)
        .with("GET", POLICY_PATH, Access.MEMBER, routes::certificatePolicy)
        .with("GET", MANAGERS_PATH, Access.MEMBER, routes::managers);
  }

  private CompletionStage<HttpResponse> rootCertificate(ControlRequest request) {
    request.discardBody();
    return CompletableFuture.completedFuture(
        HttpResponse.create().withEntity(joinService.rootCertificate()));
  }

  private CompletionStage<HttpResponse> certificatePolicy(ControlRequest request) {
    request.discardBody();
    return CompletableFuture.completedFuture(
        ControlJson.ok(joinService.policy(request.identity().node(), knownIndex(request))));
  }

  private static long knownIndex(ControlRequest request) {
    try {
      return request.query(KNOWN_INDEX_PARAM).map(Long::parseLong).orElse(0L);
    } catch (NumberFormatException e) {
      throw new ControlException(
          400, KNOWN_INDEX_PARAM + ": " + e.getMessage() + " (expected: an index)");
    }
  }

  private CompletionStage<HttpResponse> managers(ControlRequest request) {
    request.discardBody();
    return CompletableFuture.completedFuture(
        ControlJson.ok(joinService.managers().toArray(ManagerAddress[]::new)));
  }

  private CompletionStage<HttpResponse> renew(ControlRequest request) {
    NodeId node = request.identity().node();
    return request
        .json(RenewalRequest.class)
        .thenCompose(
            payload ->
                switch (joinService.leader()) {
                  case LeaderInfo.ThisNode leader ->
                      joinService.renew(node, payload).thenApply(ControlJson::ok);
                  case LeaderInfo.OtherNode other ->
                      CompletableFuture.failedFuture(
                          new ControlException(MISDIRECTED_REQUEST, "this manager does not lead"));
                  case LeaderInfo.Unknown nobody -> unavailable();
                });
  }

  private CompletionStage<HttpResponse> join(ControlRequest request) {
    return request
        .json(NodeJoinRequest.class)
        .thenCompose(payload -> onLeader(request, JOIN_PATH, payload, joinService::admit));
  }

  private CompletionStage<HttpResponse> rejoin(ControlRequest request) {
    return request
        .json(RejoinRequest.class)
        .thenCompose(payload -> onLeader(request, REJOIN_PATH, payload, joinService::readmit));
  }

  private <Q, A> CompletionStage<HttpResponse> onLeader(
      ControlRequest request,
      String path,
      Q payload,
      BiFunction<Q, String, CompletionStage<A>> handler) {
    return switch (joinService.leader()) {
      case LeaderInfo.ThisNode leader ->
          handler.apply(payload, clientAddress(request)).thenApply(ControlJson::ok);
      case LeaderInfo.OtherNode other when request.header(FORWARDED_FOR_HEADER).isEmpty() ->
          forward(other, path, payload, clientAddress(request));
      case LeaderInfo.OtherNode other -> unavailable();
      case LeaderInfo.Unknown nobody -> unavailable();
    };
  }

  private CompletionStage<HttpResponse> forward(
      LeaderInfo.OtherNode leader, String path, Object payload, String clientAddress) {
    return client
        .exchange(
            leader.address(),
            HttpRequest.POST(path)
                .addHeader(RawHeader.create(FORWARDED_FOR_HEADER, clientAddress))
                .withEntity(ControlJson.entity(payload)))
        .handle(
            (body, failure) -> {
              if (failure == null) {
                return HttpResponse.create().withEntity(body.toArray());
              }
              throw toControlException(failure);
            });
  }

  private static ControlException toControlException(Throwable failure) {
    Throwable cause = Failures.unwrap(failure);
    return cause instanceof ControlException refused
        ? refused
        : new ControlException(
            503, "rpc error: code = Unavailable desc = leader: " + cause.getMessage());
  }

  private static CompletionStage<HttpResponse> unavailable() {
    return CompletableFuture.failedFuture(new ControlException(503, NO_LEADER));
  }

  /** The joining machine's IP address; for a forwarded request, as the follower reported it. */
  private static String clientAddress(ControlRequest request) {
    return request
        .peer()
        .filter(Identity::isManager)
        .flatMap(manager -> request.header(FORWARDED_FOR_HEADER))
        .orElseGet(request::remoteAddress);
  }
}
