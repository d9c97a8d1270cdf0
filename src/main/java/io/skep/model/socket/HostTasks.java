package io.skep.model.socket;

import io.skep.model.spec.ComposeService;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Looks up tasks by their containers on this host, for a worker, which has no swarm state. */
public record HostTasks(List<HostContainer> containers) {
  /** Finds a container by {@code SERVICE.SLOT} or Compose name: a running one, else the newest. */
  public Optional<HostContainer> findByName(String name) {
    return containers.stream()
        .filter(each -> each.isTaskNamed(name))
        .max(Comparator.comparing(HostContainer::running).thenComparing(HostContainer::created));
  }

  /** Whether containers of several services match the name. */
  public boolean isAmbiguous(String name) {
    return containers.stream()
            .filter(each -> each.isTaskNamed(name))
            .map(HostContainer::service)
            .distinct()
            .count()
        > 1;
  }

  /** Returns the service that has replaced a container created by Docker Compose. */
  public Optional<String> successorOf(HostContainer old) {
    return containers.stream()
        .filter(HostTasks::isFromComposeFile)
        .flatMap(
            task -> task.service().filter(it -> old.isPredecessorOf(it, task.created())).stream())
        .findFirst();
  }

  /** Whether the task is from a Compose file. Release 0.4.0 set only the second label. */
  private static boolean isFromComposeFile(HostContainer task) {
    return task.labels().containsKey(ComposeService.NAME_LABEL)
        || task.labels().containsKey(ComposeService.LABEL);
  }
}
