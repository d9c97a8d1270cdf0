package io.skep.cli.client;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds a project's Compose files as Docker Compose does when no file is specified. */
public final class ProjectFiles {
  public static final List<String> NAMES =
      List.of("compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml");

  private ProjectFiles() {}

  /** Returns the main file in the directory or its nearest ancestor, then any override file. */
  public static List<Path> find(Path start) {
    for (Path directory = start; directory != null; directory = directory.getParent()) {
      Optional<Path> main = firstExisting(directory, "");
      if (main.isPresent()) {
        return Stream.concat(main.stream(), firstExisting(directory, ".override").stream())
            .toList();
      }
    }
    return List.of();
  }

  private static Optional<Path> firstExisting(Path directory, String infix) {
    return NAMES.stream()
        .map(name -> directory.resolve(name.replace(".", infix + ".")))
        .filter(Files::isRegularFile)
        .findFirst();
  }
}
