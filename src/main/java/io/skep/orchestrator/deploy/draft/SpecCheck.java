package io.skep.orchestrator.deploy.draft;

import io.skep.model.ServiceId;
import io.skep.model.spec.ServiceSpec;
import io.skep.state.SwarmView;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The checks that the spec of a service passes when a client sends it. */
@FunctionalInterface
public interface SpecCheck {
  /**
   * Returns the spec in the form that commands take; empty after it has reported a problem.
   *
   * @param existing the service that the spec is for; null for a new one
   */
  Optional<ServiceSpec> checked(
      SwarmView view, ServiceSpec sent, @Nullable ServiceId existing, Consumer<String> problem);
}
