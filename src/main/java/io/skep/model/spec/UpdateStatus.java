package io.skep.model.spec;

import io.skep.model.json.DockerJson;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The progress of an update.
 *
 * @param state an {@link UpdateState}
 */
@DockerJson
public record UpdateStatus(
    @Nullable String state,
    @Nullable Instant startedAt,
    @Nullable Instant completedAt,
    @Nullable String message) {
  /** The message of a rollback by which a deployment is taken back. */
  public static final String TAKEN_BACK = "deployment taken back";

  /** Creates a status. */
  public UpdateStatus(
      UpdateState state,
      @Nullable Instant startedAt,
      @Nullable Instant completedAt,
      @Nullable String message) {
    this(state.toString(), startedAt, completedAt, message);
  }
}
