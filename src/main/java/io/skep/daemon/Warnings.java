package io.skep.daemon;

import io.skep.command.admission.StorageFormatRules;
import io.skep.daemon.settings.Settings;
import io.skep.daemon.swarm.SwarmHost;
import io.skep.diagnosis.conditions.ExaminedNode;
import io.skep.model.Feature;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** The warnings of {@code skep health}: problems that do not stop the node from working. */
record Warnings(Settings settings, SwarmHost host) {
  List<String> all() {
    List<String> all = new ArrayList<>(settings.warnings());
    host.activeSwarm()
        .ifPresent(
            swarm -> all.addAll(StorageFormatRules.inactiveFeatureNotices(swarm.view().current())));
    // A manager (it has an active swarm) lists these for all nodes if the swarm stores conditions.
    if (host.activeSwarm()
        .filter(it -> it.view().current().supports(Feature.NODE_CONDITIONS))
        .isEmpty()) {
      host.backups()
          .overdueCondition(Instant.now())
          .ifPresent(condition -> all.add(condition.message()));
      host.forHealthChecks().flatMap(ExaminedNode::promotionBlocker).ifPresent(all::add);
    }
    return all;
  }
}
