package io.skep.orchestrator.deploy.draft;

import io.skep.model.ServiceId;
import io.skep.model.spec.ServiceSpec;
import io.skep.state.SwarmView;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Validates and normalizes a service spec, as the API does for one that a client sends. */
@FunctionalInterface
public interface SpecCheck {
  /** Returns the normalized spec, or empty after reporting a problem. A new service has no ID. */
  Optional<ServiceSpec> validate(
      SwarmView view, ServiceSpec sent, @Nullable ServiceId existingId, Consumer<String> problem);
}
