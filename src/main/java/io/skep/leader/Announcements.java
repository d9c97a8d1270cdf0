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
final class Announcements {
  private static final Logger LOG = LoggerFactory.getLogger(Announcements.class);

  private final LiveView view;
  private final List<Discovery> places;
  private volatile List<String> reported = List.of();

  Announcements(LiveView view, List<Discovery> places) {
    this.view = view;
    this.places = places;
  }

  /** Writes to every backend; blocks. Returns the errors, or empty if there were none. */
  Optional<String> announce() {
    List<String> all = view.managers().values().stream().map(ManagerStatus::address).toList();
    List<String> troubles = new ArrayList<>();
    for (Discovery place : all.isEmpty() ? List.<Discovery>of() : places) {
      try {
        // A restored swarm must not overwrite the addresses of the swarm that it came from.
        if (view.current().separatedAfter() > 0) {
          place.announceUnlessTaken(all);
        } else {
          place.announce(all);
        }
      } catch (IOException e) {
        troubles.add(String.valueOf(e.getMessage()));
      }
    }
    troubles.stream()
        .filter(trouble -> !reported.contains(trouble))
        .forEach(trouble -> LOG.warn("{}; will retry", trouble));
    reported = troubles;
    return troubles.stream().reduce((first, second) -> first + "; " + second);
  }
}
