package io.skep.multijvm.stacks;

import io.skep.testbed.DockerCli;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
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
    services.forEach(service -> folders.computeIfAbsent(service.image(), Images::assemble));
    return new Images(services, folders);
  }

  private static Path assemble(String image) {
    String recipe = image.replaceAll(".*/|:.*", "");
    Ran built = Ran.of(LIMIT, List.of(Stack.FOLDER + "/images/build.sh", recipe, CACHE.toString()));
    if (built.exit() != 0) {
      throw new IllegalArgumentException("cannot assemble " + image + "\n" + built.err().strip());
    }
    return Path.of(built.out().strip());
  }

  /** Gives a host the images of the services that may run on it. */
  void load(String host, DockerCli engine) {
    services.stream()
        .filter(service -> service.hosts().contains(host))
        .map(Service::image)
        .distinct()
        .forEach(image -> engine.ok(importOf(image)));
  }

  private String[] importOf(String image) {
    Path folder = folders.get(image);
    List<String> command = new ArrayList<>(List.of("import"));
    try {
      Files.readAllLines(folder.resolve("changes"))
          .forEach(line -> command.add("--change=" + line));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    command.addAll(List.of(folder + "/root.tar", image));
    return command.toArray(String[]::new);
  }
}
