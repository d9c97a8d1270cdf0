package io.skep;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks rules that apply to every source file of the product. */
final class ShapeTest {

  private static final Path SOURCE = Path.of("src/main/java");
  private static final int LONGEST_FILE = 500;
  private static final Pattern VAGUE_NAME = Pattern.compile(".*(Impl|Util|Utils|Helper)\\.java");

  @Test
  void aFileIsNoLongerThanOneSubject() {
    assertThat(sources().filter(file -> lines(file).size() > LONGEST_FILE)).isEmpty();
  }

  @Test
  void noNameHidesWhatAFileIsFor() {
    assertThat(sources().filter(file -> VAGUE_NAME.matcher(file.toString()).matches())).isEmpty();
  }

  @Test
  void everyPackageIsNullMarked() {
    assertThat(sources().map(Path::getParent).distinct().filter(ShapeTest::isNotNullMarked))
        .isEmpty();
  }

  @Test
  void noWorkIsLeftAsANote() {
    assertThat(
            sources()
                .filter(
                    file ->
                        lines(file).stream()
                            .anyMatch(line -> line.contains("TODO") || line.contains("FIXME"))))
        .isEmpty();
  }

  /** Benchmarks poll at intervals of their own, as they measure when a condition comes true. */
  @Test
  void testsWaitOnlyThroughTheTestbed() {
    assertThat(
            Stream.of("src/test/java", "multi-jvm-tests")
                .flatMap(folder -> sources(Path.of(folder))))
        .filteredOn(
            file -> !file.toString().matches(".*(/bench/.*|Bench|/Failover|/ShapeTest)\\.java"))
        .filteredOn(
            file -> lines(file).stream().anyMatch(line -> line.contains("awaitility.Awaitility")))
        .containsExactly(Path.of("src/test/java/io/skep/testbed/Wait.java"));
  }

  @Test
  void thereIsSourceToLookAt() {
    assertThat(sources().count()).isGreaterThan(10);
  }

  private static boolean isNotNullMarked(Path folder) {
    Path info = folder.resolve("package-info.java");
    return !Files.exists(info) || lines(info).stream().noneMatch("@NullMarked"::equals);
  }

  private static Stream<Path> sources() {
    return sources(SOURCE);
  }

  private static Stream<Path> sources(Path folder) {
    try (Stream<Path> all = Files.walk(folder)) {
      return all.filter(file -> file.toString().endsWith(".java")).toList().stream();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<String> lines(Path file) {
    try {
      return Files.readAllLines(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
