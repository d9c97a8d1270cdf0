package io.skep.docs;

import io.skep.compose.KnownDifference;
import io.skep.compose.KnownDifference.Verdict;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The reference has the differences from Docker Compose as the product lists them. */
final class ComposePageTest {
  private static final GeneratedPage KEYS =
      new GeneratedPage(Path.of("docs/reference/compose-files.md"));

  @Test
  void theTablesOfKeysAreThoseOfTheCode() throws IOException {
    KEYS.check("KnownDifference, warned", table("What differs", Verdict.WARNED));
    KEYS.check(
        "KnownDifference, ignored", table("Why, or what to do", Verdict.IGNORED, Verdict.HARMLESS));
    KEYS.check("KnownDifference, refused", table("What to do", Verdict.REFUSED));
  }

  @Test
  void theOtherDifferencesAreThoseOfTheCode() throws IOException {
    new GeneratedPage(Path.of("docs/reference/compatibility.md"))
        .check("KnownDifference", table("What differs", Verdict.SILENT));
  }

  private static String table(String heading, Verdict... verdicts) {
    return Stream.of(KnownDifference.values())
        .filter(each -> List.of(verdicts).contains(each.verdict()))
        .map(each -> "| %s | %s. |\n".formatted(subject(each), sentence(each.text())))
        .collect(Collectors.joining("", "| Subject | " + heading + " |\n|---|---|\n", ""));
  }

  /** The keys of a service are given without {@code services}, and the others as top-level ones. */
  private static String subject(KnownDifference difference) {
    String keys =
        difference.keys().stream()
            .map(
                key ->
                    key.startsWith("services.")
                        ? "`" + key.substring("services.".length()) + "`"
                        : "top-level `" + key + "`")
            .collect(Collectors.joining(", "));
    return sentence((keys + " " + difference.when()).strip());
  }

  /** Capitalises a text of the plan, and marks its options, paths, commands and keys as code. */
  private static String sentence(String text) {
    String code =
        text.replaceAll(
            "(?<=^| )(docker (compose (up|config)|network create|inspect)|(mode|driver|network_mode|extra_hosts): [\\w.:-]*\\w"
                + "|(--|::)[\\w-]+|[\\w./]*[a-zA-Z]\\d?[._]\\w([\\w./=-]*\\w)?|/\\w[\\w/]*|eth0)",
            "`$1`");
    return Character.toUpperCase(code.charAt(0)) + code.substring(1);
  }
}
