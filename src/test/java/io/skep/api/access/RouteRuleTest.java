package io.skep.api.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.access.Action;
import io.skep.access.Kind;
import io.skep.access.Rights;
import io.skep.access.Verb;
import io.skep.entity.access.Policy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A write is open to limited roles only if its row says how it is read. */
final class RouteRuleTest {
  private static final Path ROUTES = Path.of("src/main/resources/io/skep/api/access/routes.txt");

  private static List<String> writes() throws IOException {
    return Files.readAllLines(ROUTES).stream()
        .filter(row -> !row.isBlank() && !row.matches("(#|GET |HEAD ).*"))
        .toList();
  }

  @Test
  void everyWriteNamesAReaderAndEveryReaderIsNamed() throws IOException {
    assertThat(writes().stream().map(row -> row.replaceFirst(".* ", "")).distinct())
        .containsExactlyInAnyOrderElementsOf(RequestReaders.BY_NAME.keySet());
  }

  @Test
  void aWriteWithoutAReaderIsForAdminsOnly() throws IOException {
    assertThat(writes())
        .hasSizeGreaterThan(50)
        .allSatisfy(
            row -> {
              assertForAdminsOnly(RouteRule.parse(row.replaceFirst(" +\\S+$", "")));
              assertForAdminsOnly(RouteRule.parse(row + "-misspelt"));
            });
    assertForAdminsOnly(RouteRule.FALLBACK);
  }

  private static void assertForAdminsOnly(RouteRule rule) {
    Action onHost = new Action(Verb.PRIVILEGED, Kind.HOST);
    assertThat(rule.scope()).isEqualTo(RouteRule.Scope.ALL);
    assertThat(rule.actions(rule.kind(), null)).containsExactly(onHost);
    assertThat(Policy.BUILT_IN_ROLES.keySet())
        .filteredOn(role -> new Rights(Policy.BUILT_IN_ROLES.get(role)).allowsOnSome(onHost))
        .containsExactly("admin");
  }
}
