package io.skep.compose;

import io.skep.model.stack.StackReading;
import java.io.Serial;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A Compose model cannot be deployed as it is. */
public final class ComposeRefused extends RuntimeException {
  @Serial private static final long serialVersionUID = 1;

  private final String[] problems;
  private final transient @Nullable StackReading reading;

  ComposeRefused(List<String> problems, @Nullable StackReading reading) {
    super(String.join("; ", problems));
    this.problems = problems.toArray(String[]::new);
    this.reading = reading;
  }

  /** Returns how the model was read, unless the request had none. */
  public Optional<StackReading> reading() {
    return Optional.ofNullable(reading);
  }

  /** Returns one line for each problem, with the path of its key and what was expected. */
  public List<String> problems() {
    return List.of(problems);
  }
}
