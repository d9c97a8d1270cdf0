package io.skep.daemon.swarm;

import io.skep.api.control.NetworkCheckRoute;
import io.skep.diagnosis.network.NetworkCheck;
import io.skep.diagnosis.network.NetworkFault;
import io.skep.transport.ControlException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks once whether containers on a new node can reach those on others, and logs a warning if
 * not. Otherwise, a blocked port would be noticed only when the first service needs it.
 */
final class JoinNetworkCheck {
  private static final Logger LOG = LoggerFactory.getLogger(JoinNetworkCheck.class);
  private static final int MAX_ATTEMPTS = 30;
  private static final int MAX_INCOMPLETE_RESULTS = 3;
  private static final Duration RETRY_DELAY = Duration.ofSeconds(2);

  private JoinNetworkCheck() {}

  static void start(SwarmNode node) {
    Thread.ofVirtual().name("join-check").start(() -> run(node));
  }

  private static void run(SwarmNode node) {
    LeaderRequests requests = new LeaderRequests(node.context().client());
    int incomplete = 0;
    try {
      for (int i = 0; i < MAX_ATTEMPTS; i++) {
        Thread.sleep(RETRY_DELAY);
        if (node.isClosed()) {
          return;
        }
        try {
          List<String> managers = new ArrayList<>(node.state().managers());
          NetworkCheck.Result result =
              requests.firstResponse(
                  requests.withLeaderFirst(managers),
                  to ->
                      requests.client().get(to, NetworkCheckRoute.PATH, NetworkCheck.Result.class),
                  LeaderRequests.REQUEST_TIMEOUT);
          if (!result.hasUncheckedNodes() || ++incomplete == MAX_INCOMPLETE_RESULTS) {
            result.faults().forEach(JoinNetworkCheck::warn);
            return;
          }
        } catch (ControlException notYet) {
          LOG.debug("the paths to other nodes are not checked yet", notYet);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void warn(NetworkFault fault) {
    LOG.warn(
        "containers on this node do not reach all others: {}{}: {}. To do: {}",
        fault.from(),
        fault.to().isEmpty() ? "" : " -> " + fault.to(),
        fault.problem(),
        fault.remedy());
  }
}
