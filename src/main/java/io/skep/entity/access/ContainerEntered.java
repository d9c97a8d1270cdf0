package io.skep.entity.access;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The audit record of a client's access to a container. Terminal input is not recorded. The fields
 * after {@code command} are null before version 3 of the storage format.
 *
 * @param action exec, attach, copy from, copy to or kill
 * @param container the container's name
 * @param service the ID of its service; empty if it belongs to none
 * @param command with its arguments; for a copy the path, for a kill the signal
 * @param details such as the user of an exec and the names of its variables, never their values
 * @param task the ID of the container's task; empty if it belongs to none
 * @param node the ID of the container's node
 * @param at when the request began
 * @param status the HTTP status; 0 if no response was seen, null if recorded before the request
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ContainerEntered(
    String action,
    String container,
    String service,
    List<String> command,
    @Nullable List<String> details,
    @Nullable String task,
    @Nullable String node,
    @Nullable Instant at,
    @Nullable Integer status) {
  /** Creates a record with only the fields of storage format 2. */
  public ContainerEntered(String action, String container, String service, List<String> command) {
    this(action, container, service, command, null, null, null, null, null);
  }

  public boolean isOfService(String nameOrId) {
    return !service.isEmpty() && (service.equals(nameOrId) || container.startsWith(nameOrId + "."));
  }

  /** Whether the container, its service or its task (by an ID prefix) has this name or ID. */
  public boolean concerns(String nameOrId) {
    return container.equals(nameOrId)
        || isOfService(nameOrId)
        || (task != null && nameOrId.length() >= 7 && task.startsWith(nameOrId));
  }
}
