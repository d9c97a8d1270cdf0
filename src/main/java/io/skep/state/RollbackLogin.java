package io.skep.state;

import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.ServiceId;
import io.skep.model.image.PullFailure;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.container.ImageName;
import java.util.Comparator;
import java.util.Optional;

/**
 * Decides which registry login a service has after a rollback. That of the earlier spec may have
 * expired since, so the present one stays if the rollback goes to another image of the same
 * repository, unless the registry has refused it.
 */
public final class RollbackLogin {
  private RollbackLogin() {}

  /** Whether the present login stays in a rollback to the previous spec. */
  public static boolean stays(SwarmView view, ServiceId id) {
    return view.service(id)
        .map(entry -> entry.value().previousSpec())
        .filter(previous -> stays(view, id, previous))
        .isPresent();
  }

  /** Whether the present login stays in a rollback to this spec. */
  public static boolean stays(SwarmView view, ServiceId id, ServiceSpec target) {
    Service service = view.service(id).orElseThrow().value();
    String image = service.spec().image();
    return service.registryAuth() != null
        && !image.equals(target.image())
        && repository(image).equals(repository(target.image()))
        && !wasRefused(view, id, image);
  }

  private static String repository(String image) {
    return ImageName.familiar(image).replaceFirst("@.*", "").replaceFirst(":[^:/]*$", "");
  }

  /** The newest task that has tried the image tells. */
  private static boolean wasRefused(SwarmView view, ServiceId id, String image) {
    return view.tasksOf(id).stream()
        .map(task -> view.task(task).orElseThrow())
        .filter(entry -> entry.value().spec().image().equals(image) && hasTried(entry.value()))
        .max(Comparator.comparingLong(Versioned::createdIndex))
        .flatMap(entry -> Optional.ofNullable(entry.value().status().err()))
        .flatMap(PullFailure::of)
        .filter(PullFailure::mayBeLogin)
        .isPresent();
  }

  private static boolean hasTried(Task task) {
    return task.state() == TaskState.REJECTED || task.status().namesContainer();
  }
}
