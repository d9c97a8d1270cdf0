package io.skep.model.socket;

import io.skep.model.spec.ComposeService;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** What a worker can tell from the containers of its tasks, as it has no view of the swarm. */
public record HostTasks(List<HostContainer> containers) {
  /**
   * Finds a container by {@code SERVICE.SLOT} or Compose's name: the one that runs, else the
   * newest.
   */
  public Optional<HostContainer> named(String asked) {
    return containers.stream()
        .filter(each -> each.isTaskCalled(asked))
        .max(Comparator.comparing(HostContainer::running).thenComparing(HostContainer::created));
  }

  /** Whether several services have a container of this name. */
  public boolean isShared(String asked) {
    return containers.stream()
            .filter(each -> each.isTaskCalled(asked))
            .map(HostContainer::service)
            .distinct()
            .count()
        > 1;
  }

  /** Returns the service that has taken the place of a container of Compose. */
  public Optional<String> successorOf(HostContainer old) {
    return containers.stream()
        .filter(HostTasks::isOfComposeFile)
        .flatMap(task -> task.service().filter(it -> old.precedes(it, task.created())).stream())
        .findFirst();
  }

  /** Release 0.4.0 has marked only the containers that have Compose's rules. */
  private static boolean isOfComposeFile(HostContainer task) {
    return task.labels().containsKey(ComposeService.NAME_LABEL)
        || task.labels().containsKey(ComposeService.LABEL);
  }
}
