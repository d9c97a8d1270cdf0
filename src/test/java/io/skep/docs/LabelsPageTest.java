package io.skep.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The reference of labels has a row for each label in the source, and no other. */
final class LabelsPageTest {
  private static final Path PAGE = Path.of("docs/reference/labels.md");

  @Test
  void thePageListsTheLabelsOfTheSource() {
    assertThat(Sources.find("(?m)^\\| `(io\\.skep\\.[^`]+)` \\|", List.of(PAGE)))
        .as("the rows of %s", PAGE)
        .isNotEmpty()
        .containsExactlyInAnyOrderElementsOf(Labels.inSource());
  }
}
