package io.skep.model.spec;

import io.skep.model.json.DockerJson;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** The progress of a service update. The state is an {@link UpdateState}. */
@DockerJson
public record UpdateStatus(
    @Nullable String state,
    @Nullable Instant startedAt,
    @Nullable Instant completedAt,
    @Nullable String message) {
  /** The stored message when a deployment is rolled back. */
  public static final String DEPLOYMENT_ROLLED_BACK = "deployment taken back";

  /** The rollback message of a Compose service that had run to completion, so is not run again. */
  public static final String DONE_BEFORE_ROLLBACK =
      "deployment taken back; it had completed before";

  /** The rollback message of a Compose service that had failed; the next deployment starts it. */
  public static final String FAILED_BEFORE_ROLLBACK = "deployment taken back; it had failed before";

  /** The message prefix of a rollback after the canaries (an update's trial tasks) have failed. */
  public static final String CANARIES_ROLLED_BACK = "canaries taken back: ";

  /** The reason's prefix if an update could not get its image, and so replaced no task. */
  public static final String MISSING_IMAGE = "a missing image: ";

  /** The message of an update that has begun, as in Docker Swarm. */
  public static final String IN_PROGRESS = "update in progress";

  private static final String IMAGE_DELIVERED = "; the nodes have its image";

  public UpdateStatus(
      UpdateState state,
      @Nullable Instant startedAt,
      @Nullable Instant completedAt,
      @Nullable String message) {
    this(state.toString(), startedAt, completedAt, message);
  }

  /** Appends the marker that the nodes have received the update's image (one pinned by ID). */
  public UpdateStatus withImageDelivered() {
    return new UpdateStatus(state, startedAt, completedAt, message + IMAGE_DELIVERED);
  }

  public String displayMessage() {
    return message == null ? "" : displayMessage(message);
  }

  /** Rewords a message for display. The stored form is fixed, as the orchestrator parses it. */
  public static String displayMessage(String message) {
    return message
        .replace(IMAGE_DELIVERED, "")
        .replace(DEPLOYMENT_ROLLED_BACK, "deployment rolled back")
        .replace(CANARIES_ROLLED_BACK, "canaries rolled back: ");
  }

  /** Whether the update has failed because its image could not be delivered. */
  public boolean failedForMissingImage() {
    return message != null && message.contains(" due to " + MISSING_IMAGE);
  }

  /** Whether the message has the marker from {@link #withImageDelivered}. */
  public boolean hasImageDelivered() {
    return message != null && message.endsWith(IMAGE_DELIVERED);
  }
}
