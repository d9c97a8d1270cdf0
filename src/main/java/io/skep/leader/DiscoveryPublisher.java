package io.skep.leader;

import io.skep.entity.node.ManagerStatus;
import io.skep.membership.discovery.Discovery;
import io.skep.state.LiveView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Publishes the managers' addresses to the backends set in {@code skep.discovery}. */
final class DiscoveryPublisher {
  private static final Logger LOG = LoggerFactory.getLogger(DiscoveryPublisher.class);

  private final LiveView view; // this manager's copy of the swarm's state
  private final List<Discovery> backends;
  private volatile List<String> loggedErrors = List.of();

  DiscoveryPublisher(LiveView view, List<Discovery> backends) {
    this.view = view;
    this.backends = backends;
  }

  /** Writes to every backend; blocks. Returns the errors, or empty if there were none. */
  Optional<String> announce() {
    List<String> addresses = view.managers().values().stream().map(ManagerStatus::address).toList();
    List<String> errors = new ArrayList<>();
    for (Discovery backend : addresses.isEmpty() ? List.<Discovery>of() : backends) {
      try {
        // A swarm restored as a fork (forkIndex > 0) must not overwrite the original's addresses.
        if (view.current().forkIndex() > 0) {
          backend.announceUnlessTaken(addresses);
        } else {
          backend.announce(addresses);
        }
      } catch (IOException e) {
        errors.add(String.valueOf(e.getMessage()));
      }
    }
    errors.stream()
        .filter(error -> !loggedErrors.contains(error))
        .forEach(error -> LOG.warn("{}; will retry", error));
    loggedErrors = errors;
    return errors.stream().reduce((first, second) -> first + "; " + second);
  }
}
