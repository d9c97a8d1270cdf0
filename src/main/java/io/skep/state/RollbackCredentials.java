package io.skep.state;

import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.Sealed;
import io.skep.model.ServiceId;
import io.skep.model.image.PullFailure;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.container.ImageName;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which registry credentials a service has after a rollback. Those of the earlier spec may
 * have expired, so the current ones stay if the registry is the same and has not refused them.
 */
public final class RollbackCredentials {
  private RollbackCredentials() {}

  public static boolean keepsRegistryAuth(SwarmView view, ServiceId id) {
    return view.service(id)
        .map(entry -> entry.value().previousSpec())
        .filter(previous -> keepsRegistryAuth(view, id, previous))
        .isPresent();
  }

  /** Whether the current credentials stay in a rollback to the target spec. */
  public static boolean keepsRegistryAuth(SwarmView view, ServiceId id, ServiceSpec target) {
    Service service = view.service(id).orElseThrow().value();
    String image = service.spec().image();
    // If the specs are equal, the rollback is meant to restore the earlier credentials.
    return service.registryAuth() != null
        && !service.spec().equals(target)
        && ImageName.shareRegistry(image, target.image())
        && !wasRefused(view, id, image);
  }

  /** Returns the service's credentials for the registry of an image, the current ones first. */
  public static List<Sealed> credentialsFor(Service service, String image) {
    ServiceSpec previous = service.previousSpec();
    return Stream.concat(
            Stream.ofNullable(service.registryAuth()) // encrypted ("sealed")
                .filter(_ -> ImageName.shareRegistry(service.spec().image(), image)),
            Stream.ofNullable(service.previousRegistryAuth())
                .filter(_ -> previous != null && ImageName.shareRegistry(previous.image(), image)))
        .toList();
  }

  /** Whether an update to these values changes neither the credentials nor the registry. */
  public static boolean isUnchanged(Service service, @Nullable Sealed credentials, String image) {
    return Objects.equals(credentials, service.registryAuth())
        && ImageName.shareRegistry(service.spec().image(), image);
  }

  /** Whether the newest task that tried the image failed to pull it, possibly as unauthorized. */
  private static boolean wasRefused(SwarmView view, ServiceId id, String image) {
    return view.tasksOf(id).stream()
        .map(task -> view.task(task).orElseThrow())
        .filter(entry -> entry.value().spec().image().equals(image) && hasTriedPull(entry.value()))
        .max(Comparator.comparingLong(Versioned::createdIndex))
        .flatMap(entry -> Optional.ofNullable(entry.value().status().err()))
        .flatMap(PullFailure::of)
        .filter(PullFailure::mayBeAuthError)
        .isPresent();
  }

  private static boolean hasTriedPull(Task task) {
    return task.state() == TaskState.REJECTED || task.status().hasContainerId();
  }
}
