package io.skep;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The product's classes, and the table in {@code rooms.txt} of what their packages may use. */
final class Rooms {
  static final JavaClasses PRODUCT =
      new ClassFileImporter()
          .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
          .importPackages("io.skep");

  private static final Map<String, List<String>> ROWS = rows();

  private static final Map<JavaClass, Set<String>> USES = new ConcurrentHashMap<>();

  private Rooms() {}

  private static Map<String, List<String>> rows() {
    try {
      Map<String, List<String>> rows = new TreeMap<>();
      Files.readString(Path.of("src/test/resources/rooms.txt"))
          .replaceAll("\\R +", " ")
          .lines()
          .filter(line -> !line.isBlank() && !line.startsWith("#"))
          .map(line -> List.of(line.split(":? +|:$")))
          .forEach(words -> rows.put(words.getFirst(), words.subList(1, words.size())));
      return rows;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The packages that have a row. */
  static List<String> all() {
    return ROWS.keySet().stream().filter(name -> !name.startsWith("@")).toList();
  }

  /** The package of a class of the product, without {@code io.skep}. */
  static String of(JavaClass type) {
    return type.getPackageName().replaceFirst("^io\\.skep\\.?", "");
  }

  /** The package and the file of a class of the product, as {@code api.gate.ManagerGate}. */
  static String file(JavaClass type) {
    return type.getName().replaceFirst("^io\\.skep\\.", "").replaceFirst("\\$.*", "");
  }

  /** The full names of the types, methods and fields that a class uses. */
  static Set<String> uses(JavaClass type) {
    return USES.computeIfAbsent(
        type,
        _ ->
            Stream.concat(
                    type.getDirectDependenciesFromSelf().stream()
                        .map(use -> use.getTargetClass().getName()),
                    type.getAccessesFromSelf().stream().map(use -> use.getTarget().getFullName()))
                .collect(Collectors.toSet()));
  }

  static boolean mayUse(String room, String other) {
    return room.equals(other)
        || matches("model.*", other)
        || other.equals("external.files")
        || ROWS.getOrDefault(room, List.of()).stream().anyMatch(name -> matches(name, other));
  }

  /** Whether a name of the table stands for this package. */
  static boolean matches(String name, String room) {
    if (name.startsWith("@")) {
      return ROWS.get(name).stream().anyMatch(each -> matches(each, room));
    }
    return name.endsWith("*")
        ? (room + ".").startsWith(name.substring(0, name.length() - 1))
        : name.equals(room);
  }
}
