package io.skep.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The manual's links lead somewhere, and what it names exists. */
@Tag("integration")
final class ManualTest {
  private static final int LONGEST_LINE = 200;

  /** The path of a page, unless it is part of a URL or of another project's path. */
  private static final Pattern PAGE_PATH =
      Pattern.compile("(?:(?<![\\w/-])|(?<=\\.\\./|\\$home/))(docs/[\\w/.-]+\\.md)\\b");

  private static final List<Page> PAGES =
      Sources.files("README.md", "CONTRIBUTING.md", "CHANGELOG.md", "docs").stream()
          .filter(ManualTest::isPage)
          .map(Page::read)
          .toList();

  @Test
  void linksAndAnchorsResolve() {
    assertNoPageHas(Links::faults);
  }

  @Test
  void commandsAndOptionsExist() {
    assertNoPageHas(new CommandLines()::faults);
  }

  @Test
  void settingsLabelsAndMetricsExist() {
    assertNoPageHas(new Names()::faults);
  }

  @Test
  void noLineOfProseIsTooLong() {
    assertNoPageHas(ManualTest::longLines);
  }

  @ParameterizedTest
  @CsvSource({
    "README.md, docs",
    "docs/reference/README.md, docs/reference",
    "docs/dev/README.md, docs/dev"
  })
  void anIndexLinksEveryPageOfItsDirectory(Path index, Path directory) {
    assertThat(Links.targets(Page.read(index)))
        .containsAll(
            pagesIn(directory).map(Page::file).filter(file -> !file.equals(index)).toList());
  }

  @Test
  void theManualStaysShort() {
    assertThat(pagesIn(Path.of("docs")).count()).isBetween(1L, 22L);
    assertThat(pagesIn(Path.of("docs")).mapToInt(page -> page.text().split("\\s+").length).sum())
        .as("words; rare cases belong in docs/reference")
        .isLessThanOrEqualTo(25_000);
  }

  private static Stream<Page> pagesIn(Path directory) {
    return PAGES.stream().filter(page -> directory.equals(page.file().getParent()));
  }

  @Test
  void pagesThatTheSourceNamesExist() {
    List<String> faults = new ArrayList<>();
    for (Path file :
        Sources.files(
            "src", "multi-jvm-tests", "deploy", "config", "docs", ".ci", "skep", "pom.xml")) {
      String source = isPage(file) ? "" : Sources.read(file);
      // What a release has stored names the pages of that release.
      if (source.contains("docs/") && !file.startsWith("src/test/resources/releases")) {
        Page.find(PAGE_PATH, source).stream()
            .filter(path -> !Files.exists(Path.of(path.text())))
            .forEach(path -> faults.add(file + ":" + path.line() + ": no page " + path.text()));
      }
    }
    assertNone(faults);
  }

  static List<String> longLines(Page page) {
    List<String> lines = page.prose().lines().toList();
    List<String> faults = new ArrayList<>();
    for (int index = 0; index < lines.size(); index++) {
      int length = lines.get(index).length();
      if (length > LONGEST_LINE) {
        faults.add(page.fault(index + 1, length + " characters (at most " + LONGEST_LINE + ")"));
      }
    }
    return faults;
  }

  private static boolean isPage(Path file) {
    return file.toString().endsWith(".md");
  }

  private static void assertNoPageHas(Function<Page, List<String>> faults) {
    assertThat(PAGES).hasSizeGreaterThan(20);
    assertNone(PAGES.stream().flatMap(page -> faults.apply(page).stream()).toList());
  }

  private static void assertNone(List<String> faults) {
    assertThat(faults).withFailMessage("%n%s", String.join("\n", faults)).isEmpty();
  }
}
