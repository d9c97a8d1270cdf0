package io.skep.compose;

import io.skep.model.Feature;
import io.skep.model.spec.ComposeService;
import io.skep.model.spec.ServiceSpec;

/**
 * Versions of the Compose conversion, named after the Skep release that introduced them. An upgrade
 * must not restart services, so every change to the conversion is guarded by {@link
 * Project#usesSkep05Rules}, and the old result stays available to compare with a deployed service.
 */
enum Rules {
  V0_4,
  V0_5;

  /** The value of {@link ComposeService#RULES_LABEL} on services converted with 0.5 rules. */
  static final String LABEL_VALUE = "0.5.0";

  /** Returns the newest rules that all managers and nodes of a swarm support. */
  static Rules of(SwarmFacts swarm) {
    return swarm.features().test(Feature.COMPOSE_RULES) ? V0_5 : V0_4;
  }

  /** Returns the rules with which a deployed service was converted. */
  static Rules of(ServiceSpec deployed) {
    return deployed.label(ComposeService.RULES_LABEL).isPresent() ? V0_5 : V0_4;
  }
}
