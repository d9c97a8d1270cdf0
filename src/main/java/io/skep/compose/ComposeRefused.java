package io.skep.compose;

import java.io.Serial;
import java.util.List;

/** A Compose model cannot be deployed as it is. */
public final class ComposeRefused extends RuntimeException {
  @Serial private static final long serialVersionUID = 1;

  private final String[] problems;

  ComposeRefused(List<String> problems) {
    super(String.join("; ", problems));
    this.problems = problems.toArray(String[]::new);
  }

  /** Returns one line for each problem, with the path of its key and what was expected. */
  public List<String> problems() {
    return List.of(problems);
  }
}
