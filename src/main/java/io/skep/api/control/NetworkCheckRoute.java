package io.skep.api.control;

import io.skep.access.Access;
import io.skep.api.forwarding.ForwardedRequest;
import io.skep.diagnosis.network.NetworkCheck;
import io.skep.model.NodeId;
import io.skep.transport.ControlException;
import io.skep.transport.ControlJson;
import io.skep.transport.ControlRequest;
import io.skep.transport.ControlRoutes;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** The route by which a new node asks the leader to check its connectivity to all other nodes. */
public record NetworkCheckRoute(LocalManager manager, NetworkCheck check) {
  public static final String PATH = "/control/v1/network-check";

  private static final int SERVICE_UNAVAILABLE = 503;

  public ControlRoutes routes() {
    return ControlRoutes.none().with("GET", PATH, Access.MEMBER, this::check);
  }

  private CompletionStage<HttpResponse> check(ControlRequest request) {
    NodeId node = request.identity().node();
    if (!manager.isActiveLeader()) {
      throw new ControlException(ForwardedRequest.NOT_LEADER, "this manager does not lead");
    }
    if (manager.view().current().node(node).filter(entry -> entry.value().isReady()).isEmpty()) {
      throw new ControlException(SERVICE_UNAVAILABLE, "node " + node + " is not ready yet");
    }
    return check.checkNode(node).thenApply(ControlJson::ok);
  }
}
