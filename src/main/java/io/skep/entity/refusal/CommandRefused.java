package io.skep.entity.refusal;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * A command was refused.
 *
 * @param kind the kind of the object: swarm, node, service, task
 * @param target the object as the client named it, empty if it did not exist yet
 * @param reason the error message of the response
 * @param repeated how many more times the same client was refused for the same reason since it was
 *     last recorded; this event stands for all of them. Null for a single command.
 */
public record CommandRefused(
    String kind,
    String target,
    String reason,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long repeated) {
  public CommandRefused(String kind, String target, String reason) {
    this(kind, target, reason, null);
  }
}
