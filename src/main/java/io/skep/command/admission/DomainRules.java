package io.skep.command.admission;

import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceRejection;
import io.skep.model.Rejection;
import io.skep.model.ServiceId;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TraefikRouters;
import io.skep.model.spec.TraefikRouters.Domain;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Ensures that a domain in Traefik router labels is used by one stack only. Within a stack, a
 * domain may pass between services in any order of updates; duplicates within a stack are refused
 * when its Compose files are read.
 */
final class DomainRules {
  private DomainRules() {}

  static void lock(ServiceSpec spec, LockSet locks) {
    TraefikRouters.domains(spec).forEach(domain -> locks.exclusive("domain " + domain.name()));
  }

  /** Refuses a spec that adds a domain which a service of another stack has. */
  static Optional<Rejection> check(
      SwarmView view, ServiceId id, @Nullable Service before, ServiceSpec spec) {
    List<Domain> currentDomains =
        before == null ? List.of() : TraefikRouters.domains(before.spec());
    Optional<String> stack = spec.label(ServiceSpec.STACK_LABEL);
    return TraefikRouters.domains(spec).stream()
        .filter(domain -> !currentDomains.contains(domain))
        .flatMap(
            domain ->
                view.services().entrySet().stream()
                    .filter(other -> !other.getKey().equals(id))
                    .map(other -> other.getValue().value())
                    .filter(
                        other ->
                            stack.isEmpty()
                                || !stack.equals(other.spec().label(ServiceSpec.STACK_LABEL)))
                    .filter(
                        other ->
                            TraefikRouters.domains(other.spec()).stream()
                                .anyMatch(domain::conflictsWith))
                    .<Rejection>map(
                        other -> new ServiceRejection.DomainTaken(domain.name(), other.name())))
        .findFirst();
  }
}
