package io.skep.audit.history;

import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.EntityKind;
import io.skep.model.ServiceId;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.ImageName;
import io.skep.state.Deployments;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Finds the images that no node may prune: those of each service's recent revisions, wherever it
 * runs, and those of unfinished tasks and deployments. May read from disk. Thread-safe.
 */
public final class NeededImages {
  private static final int PAGE_SIZE = 16;

  private record CacheKey(ServiceId service, int keep) {}

  /** The last distinct images up to a revision, the newest first. */
  private record RecentImages(long revision, List<String> images) {}

  private final Function<String, EntityEvents> events; // by persistence ID

  /** Cached, because finding a few distinct images may mean reading thousands of revisions. */
  private final Map<CacheKey, RecentImages> cache = new HashMap<>();

  public NeededImages(Function<String, EntityEvents> events) {
    this.events = events;
  }

  /** Returns the images as named in specs; {@code keep} per service, counting its current one. */
  public synchronized Set<String> find(SwarmView view, int keep) {
    cache.keySet().removeIf(key -> view.service(key.service()).isEmpty());
    Set<String> images = new HashSet<>();
    view.services()
        .forEach(
            (id, entry) -> {
              Service service = entry.value();
              images.add(service.spec().image());
              images.addAll(recentImages(view, new CacheKey(id, keep), service.revision()));
              // An unfinished update may still roll back.
              if (service.previousSpec() != null && !service.hasNoOpenUpdate()) {
                images.add(service.previousSpec().image());
              }
            });
    Deployments deployments = view.shared().deployments();
    deployments.underWay().keySet().stream()
        .flatMap(id -> deployments.get(id).orElseThrow().changes().services().stream())
        .flatMap(
            step ->
                Stream.concat(
                    Stream.ofNullable(step.rollbackTarget()), Stream.ofNullable(step.to())))
        .forEach(version -> images.add(version.spec().image()));
    for (Versioned<Task> task : view.tasks().values()) {
      ContainerSpec container = task.value().spec().containerSpec();
      if (!task.value().state().isTerminal() && container != null && container.image() != null) {
        images.add(container.image());
      }
    }
    return images;
  }

  /** Identifies an image by its digest if it has one, because several tags may share a digest. */
  private static String identity(String image) {
    return image.contains("@") ? image.substring(image.indexOf('@')) : ImageName.familiar(image);
  }

  private List<String> recentImages(SwarmView view, CacheKey key, long revision) {
    RecentImages cached =
        Optional.ofNullable(cache.get(key))
            .filter(it -> it.revision() <= revision)
            .orElse(new RecentImages(0, List.of()));
    if (cached.revision() == revision) {
      return cached.images();
    }
    ServiceId id = key.service();
    Optional<ServiceRevisions> revisions =
        ServiceRevisions.of(events.apply(EntityKind.SERVICE.persistenceId(id.value())), view, id);
    Map<String, String> found = new LinkedHashMap<>();
    Consumer<String> add = image -> found.putIfAbsent(identity(image), image);
    long before = revision + 1;
    while (revisions.isPresent() && found.size() < key.keep() && before > cached.revision() + 1) {
      // true: a series of scheduled runs or of scalings counts as one entry
      RevisionPage page = revisions.get().page(before, PAGE_SIZE, true);
      page.entries().map(entry -> entry.revision().spec().image()).toList().reversed().forEach(add);
      before = page.next().orElse(0);
    }
    cached.images().forEach(add);
    List<String> images = found.values().stream().limit(key.keep()).toList();
    cache.put(key, new RecentImages(revision, images));
    return images;
  }
}
