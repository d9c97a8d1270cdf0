package io.skep.daemon;

import io.skep.command.admission.FormatRules;
import io.skep.daemon.settings.Settings;
import io.skep.daemon.swarm.SwarmHost;
import java.util.ArrayList;
import java.util.List;

/** What {@code skep health} tells an operator although the node works. */
record Warnings(Settings settings, SwarmHost host) {
  List<String> all() {
    List<String> all = new ArrayList<>(settings.warnings());
    host.manager().ifPresent(swarm -> all.addAll(FormatRules.suspended(swarm.view().current())));
    return all;
  }
}
