package io.skep.docs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the files of the checkout. It does not ask Git, which a source archive lacks. */
final class Sources {
  private static final Pattern FOREIGN =
      Pattern.compile("(^|/)(node_modules|target)/|^src/test/resources/|\\.(png|gif|jar|gz)$");

  private Sources() {}

  /** Returns the files at or below these paths, without downloads, images and test data. */
  static List<Path> files(String... roots) {
    return Arrays.stream(roots)
        .map(Path::of)
        .flatMap(root -> below(root).stream())
        .filter(file -> !FOREIGN.matcher(file.toString()).find())
        .sorted()
        .toList();
  }

  private static List<Path> below(Path root) {
    try (Stream<Path> all = Files.walk(root)) {
      return all.filter(Files::isRegularFile).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static String read(Path file) {
    try {
      return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns what the first group of a pattern matches in these files. */
  static SortedSet<String> find(String pattern, List<Path> files) {
    Pattern compiled = Pattern.compile(pattern);
    SortedSet<String> found = new TreeSet<>();
    for (Path file : files) {
      compiled.matcher(read(file)).results().forEach(match -> found.add(match.group(1)));
    }
    return found;
  }
}
