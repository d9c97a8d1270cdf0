package io.skep.model.display;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class OutputExcerptTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "Error: Cannot find module 'express'",
        "Caused by: java.net.ConnectException: Connection refused",
        "panic: assignment to entry in nil map",
        "app.rb:1:in 'require': cannot load such file -- pg (LoadError)"
      })
  void theErrorAboveAStackTraceIsKept(String error) {
    List<String> lines = new ArrayList<>(List.of("error: an earlier one", error));
    lines.addAll(Collections.nCopies(12, "    at new NodeError (node:internal/errors:405:5)"));
    lines.add("Node.js v26.0.0");
    OutputExcerpt excerpt = OutputExcerpt.of(lines, 10);
    assertThat(excerpt.error()).contains(error);
    assertThat(excerpt.tail()).hasSize(9).endsWith("Node.js v26.0.0");
  }

  @Test
  void theLastLinesSufficeIfTheyHaveTheErrorOrThereIsNone() {
    assertThat(OutputExcerpt.of(List.of("error: old", "a", "KeyError: 'x'"), 2))
        .isEqualTo(new OutputExcerpt(Optional.empty(), List.of("a", "KeyError: 'x'")));
    assertThat(OutputExcerpt.of(List.of("a", "b", "c"), 2))
        .isEqualTo(new OutputExcerpt(Optional.empty(), List.of("b", "c")));
  }
}
