package io.skep.audit.output;

import com.typesafe.config.Config;
import io.skep.model.Feature;
import io.skep.model.ServiceId;
import io.skep.model.spec.LastOutputLabel;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.util.Optional;

/**
 * The settings under {@code skep.last-output}: whether, and for how long after the failure, the
 * last log lines of failed tasks are stored.
 */
public record OutputSettings(boolean enabled, Duration maxAge) {
  public static OutputSettings of(Config skep) {
    return new OutputSettings(
        skep.getBoolean("last-output.enabled"), skep.getDuration("last-output.age"));
  }

  /** Returns why a service's output is not stored; empty if it is. */
  Optional<String> disabledReason(SwarmView view, ServiceId service) {
    if (!view.supports(Feature.LAST_OUTPUT)) { // false until all managers are upgraded
      return Optional.of("no output is kept until you run 'skep upgrade finish'");
    }
    if (!enabled) {
      return Optional.of("no output is kept, as the leader has skep.last-output.enabled = off");
    }
    return view.service(service)
        .filter(found -> !LastOutputLabel.allowsStoring(found.value().spec().labels()))
        .map(_ -> "no output is kept, as the service has " + LastOutputLabel.LABEL + "=off");
  }
}
