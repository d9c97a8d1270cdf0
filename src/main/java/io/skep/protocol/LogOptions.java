package io.skep.protocol;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Selects the log lines of a task.
 *
 * @param follow whether to continue with new lines until the sink is closed
 * @param tail the number of lines from the end, -1 for all
 * @param details whether each line begins with the attributes that the log driver stores: {@code
 *     key=value}, separated by commas, and a space, even if there are none
 */
public record LogOptions(
    boolean stdout,
    boolean stderr,
    boolean follow,
    @Nullable Instant since,
    @Nullable Instant until,
    long tail,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean details) {
  public LogOptions(
      boolean stdout,
      boolean stderr,
      boolean follow,
      @Nullable Instant since,
      @Nullable Instant until,
      long tail) {
    this(stdout, stderr, follow, since, until, tail, false);
  }
}
