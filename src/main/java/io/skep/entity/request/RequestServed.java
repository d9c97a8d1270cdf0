package io.skep.entity.request;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.skep.model.image.PinnedImage;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The audit record of an API request that changed something local to a node, or that returned keys
 * or data. Also serves as the command that records it.
 *
 * @param action such as stop, remove or read
 * @param kind the kind of object, such as container, volume or backup
 * @param name the object's name; empty if it has none
 * @param id the object's id in the Docker Engine; empty if unknown
 * @param task the id of the container's task; else empty
 * @param service the id of the service that the object belongs to; else empty
 * @param serviceName the name of that service
 * @param details each a keyword with an optional value, such as {@code image nginx}; no secrets
 * @param node the id of the node that served the request
 * @param at when the request began, by that node's clock
 * @param status the HTTP status; 0 if the node saw no response
 * @param repeated how many identical requests this record stands for; null for one
 */
public record RequestServed(
    String action,
    String kind,
    String name,
    String id,
    String task,
    String service,
    String serviceName,
    List<String> details,
    String node,
    Instant at,
    int status,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long repeated)
    implements RequestEvent, RequestCommand {
  /** The entry in {@code details} if the request failed after the response headers were sent. */
  public static final String FAILED = "failed";

  /** Returns the entity ID under which the audit records of a task's container are stored. */
  public static String entityIdOf(String task) {
    return "task-" + task;
  }

  public boolean isOfService(String nameOrId) {
    return !service.isEmpty() && (service.equals(nameOrId) || serviceName.equals(nameOrId));
  }

  /** Whether the request targeted the object with this name or id, or used it, as in a mount. */
  public boolean concerns(String nameOrId) {
    return !nameOrId.isEmpty()
        && (name.equals(nameOrId)
            || isOfService(nameOrId)
            || PinnedImage.isTagOf(name, nameOrId)
            || (!task.isEmpty() && name.startsWith(nameOrId + "."))
            // An ID prefix must have at least 7 characters.
            || (nameOrId.length() >= 7 && (id.startsWith(nameOrId) || task.startsWith(nameOrId)))
            || Stream.of("volume ", "image ", "container ", "name ", "removed ")
                .anyMatch(prefix -> details.contains(prefix + nameOrId)));
  }
}
