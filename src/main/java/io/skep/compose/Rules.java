package io.skep.compose;

import io.skep.model.Feature;
import io.skep.model.spec.ComposeService;
import io.skep.model.spec.ServiceSpec;

/**
 * The releases that convert the same Compose file into different specs. An upgrade must restart no
 * service, so a change of the conversion asks {@link Project#hasNewRules}, and the earlier result
 * stays available to compare with the deployed service.
 */
enum Rules {
  OF_0_4,
  OF_0_5;

  /** The value of {@link ComposeService#RULES_LABEL}. */
  static final String LABEL_VALUE = "0.5.0";

  /** Returns the newest that all managers and nodes of a swarm know. */
  static Rules of(SwarmFacts swarm) {
    return swarm.features().test(Feature.COMPOSE_RULES) ? OF_0_5 : OF_0_4;
  }

  /** Returns those that have made a deployed service. */
  static Rules of(ServiceSpec deployed) {
    return deployed.label(ComposeService.RULES_LABEL).isPresent() ? OF_0_5 : OF_0_4;
  }
}
