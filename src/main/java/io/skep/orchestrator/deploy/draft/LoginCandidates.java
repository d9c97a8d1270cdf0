package io.skep.orchestrator.deploy.draft;

import static java.util.Objects.requireNonNull;

import io.skep.entity.deployment.ServiceStep;
import io.skep.entity.deployment.ServiceStep.Version;
import io.skep.entity.deployment.StackChanges;
import io.skep.entity.service.Service;
import io.skep.model.Sealed;
import io.skep.model.spec.container.ImageName;
import io.skep.state.RollbackCredentials;
import io.skep.state.Versioned;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists the registry credentials ("logins") to try for each service of a planned deployment. */
public final class LoginCandidates {
  /** The preferred login, and the fallbacks if the registry rejects it; all encrypted (sealed). */
  public record Ranking(@Nullable Sealed preferred, List<Sealed> fallbacks) {}

  private final Draft draft;
  private final List<ServiceStep> undone;

  /** If the draft (the plan) undoes an earlier deployment, reads that one's steps from disk. */
  public LoginCandidates(Draft draft, PlanningHistory history) {
    this.draft = draft;
    this.undone =
        Optional.ofNullable(draft.spec().undoes())
            .flatMap(history::changesOf)
            .map(StackChanges::services)
            .orElse(List.of());
  }

  /** Ranks the logins for a step that creates or updates a service. */
  public Ranking rank(ServiceStep step) {
    Version target = requireNonNull(step.to());
    String image = target.spec().image();
    Service current = draft.view().service(step.id()).map(Versioned::value).orElse(null);
    if (current == null) {
      List<Sealed> siblings = target.registryAuth() == null ? List.of() : siblingLogins(image);
      return new Ranking(target.registryAuth(), siblings);
    }
    List<Sealed> storedLogins = RollbackCredentials.credentialsFor(current, image);
    if (draft.spec().undoes() == null) {
      return new Ranking(
          target.registryAuth(),
          RollbackCredentials.isUnchanged(current, target.registryAuth(), image)
              ? List.of()
              : storedLogins);
    }
    return new Ranking(
        RollbackCredentials.keepsRegistryAuth(draft.view(), step.id(), target.spec())
            ? current.registryAuth()
            : target.registryAuth(),
        Stream.concat(storedLogins.stream(), Stream.ofNullable(target.registryAuth())).toList());
  }

  /**
   * Returns the same-registry logins of the other services that the undone deployment changed. They
   * are fallbacks for a removed service that the undo re-creates, whose own login may have expired.
   * It may use them, because the author of the undo deploys all those services.
   */
  private List<Sealed> siblingLogins(String image) {
    return undone.stream()
        .filter(step -> step.to() != null)
        .flatMap(step -> draft.view().serviceNamed(step.name()).stream())
        .flatMap(id -> draft.view().service(id).stream())
        .map(Versioned::value)
        .filter(other -> ImageName.shareRegistry(other.spec().image(), image))
        .map(Service::registryAuth)
        .filter(Objects::nonNull)
        .toList();
  }
}
