package io.skep.compose;

import io.skep.model.stack.StackInterpretation;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Thrown if a Compose or stack file cannot be deployed as written; lists all its problems. */
public final class ComposeRefused extends RuntimeException {
  private final String[] problems;
  private final transient @Nullable StackInterpretation interpretation;

  ComposeRefused(List<String> problems, @Nullable StackInterpretation interpretation) {
    super(String.join("; ", problems));
    this.problems = problems.toArray(String[]::new);
    this.interpretation = interpretation;
  }

  /** The format in which the file was read, and why; empty if it was refused before that. */
  public Optional<StackInterpretation> interpretation() {
    return Optional.ofNullable(interpretation);
  }

  /** One line per problem, with the path of the key and what was expected. */
  public List<String> problems() {
    return List.of(problems);
  }
}
