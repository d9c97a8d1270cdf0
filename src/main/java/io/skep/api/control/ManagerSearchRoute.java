package io.skep.api.control;

import io.skep.access.Access;
import io.skep.model.NodeId;
import io.skep.node.ManagerHints;
import io.skep.node.SwarmState;
import io.skep.transport.ControlJson;
import io.skep.transport.ControlRequest;
import io.skep.transport.ControlRoutes;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** The route by which a manager without a leader exchanges addresses with another manager. */
public record ManagerSearchRoute(SwarmState ownState, ManagerHints addressHints) {
  public static final String SEARCH_PATH = "/control/v1/address/search";

  /**
   * The response: host and port of this manager's Raft server and of its control port (which serves
   * other nodes), and the control addresses that other managers have announced to it.
   */
  public record Found(String node, String raft, String control, List<String> others) {
    public Found {
      others = List.copyOf(others);
    }
  }

  public ControlRoutes routes() {
    return ControlRoutes.none().with("POST", SEARCH_PATH, Access.MANAGER, this::exchangeAddresses);
  }

  private CompletionStage<HttpResponse> exchangeAddresses(ControlRequest request) {
    NodeId caller = request.identity().node();
    return request
        .json(AddressChangeRoute.Moved.class) // The caller's current addresses.
        .thenApply(
            addresses -> {
              addressHints.announce(caller, addresses.validate().control());
              return ControlJson.ok(
                  new Found(
                      ownState.nodeId().value(),
                      ownState.raftAddress(),
                      ownState.controlAddress(),
                      addressHints.announced()));
            });
  }
}
