package io.skep.multijvm.stacks;

import io.skep.testbed.DockerCli;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The images of some services, assembled from packages.
 *
 * @param folders where the files of each image are
 */
record Images(List<Service> services, Map<String, Path> folders) {
  static final Duration LIMIT = Duration.ofMinutes(20);
  static final Path CACHE =
      Path.of(
          System.getenv()
              .getOrDefault("XDG_CACHE_HOME", System.getProperty("user.home") + "/.cache"),
          "skep/compare");

  /** Assembles those that the cache lacks. */
  static Images of(List<Service> services) {
    Map<String, Path> folders = new TreeMap<>();
    services.forEach(service -> folders.computeIfAbsent(service.image(), StandIns::assemble));
    return new Images(services, folders);
  }

  /** Gives a host the images of the services that may run on it. */
  void load(String host, DockerCli engine) {
    services.stream()
        .filter(service -> service.hosts().contains(host))
        .map(Service::image)
        .distinct()
        .forEach(image -> StandIns.load(engine, image, folders.get(image)));
  }
}
