package io.skep.command.admission;

import io.skep.entity.service.Service;
import io.skep.model.Feature;
import io.skep.model.Rejection;
import io.skep.model.spec.DataHosts;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.StartAfter;
import io.skep.model.spec.StoppedLabel;
import io.skep.state.SwarmView;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Refuses the labels that delay or prevent the start of a service's tasks, as long as a manager of
 * an earlier release, which ignores them, could become the leader. The labels name the hosts that
 * have the service's data, name the services to start after, or mark the service as stopped.
 */
final class StartLabelRules {
  private StartLabelRules() {}

  /** An unchanged label is accepted, because an earlier release may have stored it. */
  static Optional<Rejection> check(SwarmView view, @Nullable Service before, ServiceSpec spec) {
    return checkSupported(view, before, spec, DataHosts.LABEL, Feature.DATA_HOSTS)
        .or(() -> checkSupported(view, before, spec, StartAfter.LABEL, Feature.START_AFTER))
        .or(() -> checkSupported(view, before, spec, StoppedLabel.LABEL, Feature.STOPPED_SERVICES));
  }

  private static Optional<Rejection> checkSupported(
      SwarmView view, @Nullable Service before, ServiceSpec spec, String label, Feature feature) {
    return spec.label(label)
        // The cluster is null until the swarm is initialized.
        .filter(_ -> view.cluster() != null && !view.supports(feature))
        .filter(_ -> before == null || !before.spec().label(label).equals(spec.label(label)))
        .map(_ -> feature.unsupportedRejection());
  }
}
