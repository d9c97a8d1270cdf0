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

  /** The same for a service of Compose that had completed, and so does not run again. */
  public static final String HAD_COMPLETED = "deployment taken back; it had completed before";

  /** The same for one that had failed, which only the next deployment starts. */
  public static final String HAD_FAILED = "deployment taken back; it had failed before";

  /** Begins the message of a rollback after canaries have failed. */
  public static final String CANARIES_TAKEN_BACK = "canaries taken back: ";

  /** Begins the reason of an update that has failed before it replaced any task. */
  public static final String MISSING_IMAGE = "a missing image: ";

  /** The message of an update that has begun, as in Docker Swarm. */
  public static final String IN_PROGRESS = "update in progress";

  private static final String HAS_IMAGE = "; the nodes have its image";

  /** Creates a status. */
  public UpdateStatus(
      UpdateState state,
      @Nullable Instant startedAt,
      @Nullable Instant completedAt,
      @Nullable String message) {
    this(state.toString(), startedAt, completedAt, message);
  }

  /** Returns it with the note that its nodes have an image that is pinned by its ID. */
  public UpdateStatus withImage() {
    return new UpdateStatus(state, startedAt, completedAt, message + HAS_IMAGE);
  }

  /** Returns the message for people; empty if there is none. */
  public String words() {
    return message == null ? "" : words(message);
  }

  /**
   * Returns a stored message for people. The marks in it, which planners read and which therefore
   * cannot change, are left out or put in the usual terms.
   */
  public static String words(String message) {
    return message
        .replace(HAS_IMAGE, "")
        .replace(TAKEN_BACK, "deployment rolled back")
        .replace(CANARIES_TAKEN_BACK, "canaries rolled back: ");
  }

  /** Whether the update has failed because its image could not be delivered. */
  public boolean lacksImage() {
    return message != null && message.contains(" due to " + MISSING_IMAGE);
  }

  /** Whether it has that note. */
  public boolean hasImage() {
    return message != null && message.endsWith(HAS_IMAGE);
  }
}
