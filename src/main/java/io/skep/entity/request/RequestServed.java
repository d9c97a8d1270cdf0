package io.skep.entity.request;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.skep.model.image.PinnedImage;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node has served a request that changed something of its own, or that handed out keys or data.
 * Is also the command that records it.
 *
 * @param action such as stop, remove or read
 * @param kind what it was done to, such as container, volume or backup
 * @param name the object's name; empty if it has none
 * @param id the object's id at its engine; empty if that is not known
 * @param task the id of the container's task; else empty
 * @param service the id of the service that the object belongs to; else empty
 * @param serviceName the name of that service
 * @param details each a word, or a word and a value, such as {@code image nginx}; has no secrets
 * @param node the id of the node that served it
 * @param at when it began, by that node's clock
 * @param status that of the response; 0 if the node has not seen one
 * @param repeated for how many equal requests it stands; null for one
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
  /** The detail of work that has failed after the head of its response was sent. */
  public static final String FAILED = "failed";

  /** Returns the id of the entities that collect what was done to the container of a task. */
  public static String entityOf(String task) {
    return "task-" + task;
  }

  /** Whether it belongs to the service with this name or id. */
  public boolean isOfService(String wanted) {
    return !service.isEmpty() && (service.equals(wanted) || serviceName.equals(wanted));
  }

  /** Whether it was done to the object with this name or id, or involves it, as a mount does. */
  public boolean concerns(String wanted) {
    return !wanted.isEmpty()
        && (name.equals(wanted)
            || isOfService(wanted)
            || PinnedImage.isTagOf(name, wanted)
            || (!task.isEmpty() && name.startsWith(wanted + "."))
            || (wanted.length() >= 7 && (id.startsWith(wanted) || task.startsWith(wanted)))
            || Stream.of("volume ", "image ", "container ", "name ", "removed ")
                .anyMatch(word -> details.contains(word + wanted)));
  }
}
