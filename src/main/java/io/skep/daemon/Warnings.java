package io.skep.daemon;

import io.skep.command.admission.FormatRules;
import io.skep.daemon.settings.Settings;
import io.skep.daemon.swarm.SwarmHost;
import io.skep.diagnosis.health.ExaminedNode;
import io.skep.model.Feature;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** The warnings of {@code skep health}: problems that do not stop the node from working. */
record Warnings(Settings settings, SwarmHost host) {
  List<String> all() {
    List<String> all = new ArrayList<>(settings.warnings());
    host.manager()
        .ifPresent(swarm -> all.addAll(FormatRules.inactiveFeatureNotices(swarm.view().current())));
    // If the swarm stores the problems that nodes report, a manager lists these for all nodes.
    if (host.manager()
        .filter(it -> it.view().current().allows(Feature.NODE_CONDITIONS))
        .isEmpty()) {
      host.backups()
          .overdueCondition(Instant.now())
          .ifPresent(condition -> all.add(condition.message()));
      host.examined().flatMap(ExaminedNode::promotionBlocker).ifPresent(all::add);
    }
    return all;
  }
}
