package io.skep.audit.history;

import io.skep.model.NodeId;
import io.skep.model.OneOffNames;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A parsed task name as Skep or Docker print it: {@code web.1}, {@code web.HOSTNAME} or {@code
 * web.NODEID}. Container names append the task ID; log prefixes append a short task ID and
 * {@code @HOSTNAME}. The one-off tasks of {@code skep run} have the service name {@code web.run}.
 *
 * @param service the service name; empty if the text is not a task name
 * @param rest the text after the service name and its dot
 */
record TaskName(String service, String rest) {
  static TaskName of(String text) {
    String name = text.replaceFirst("^/", "").replaceFirst("@[^@]*$", "");
    int dot = name.indexOf('.');
    if (dot > 0 && name.startsWith(OneOffNames.serviceName("") + ".", dot)) { // skips .run
      dot = name.indexOf('.', dot + 1);
    }
    return dot < 1
        ? new TaskName("", "")
        : new TaskName(name.substring(0, dot), name.substring(dot + 1));
  }

  /** Whether this name denotes the given task, which must belong to the named service. */
  boolean matches(
      String id, long slot, @Nullable NodeId node, BiPredicate<NodeId, String> nodeHasNameOrId) {
    int dot = rest.lastIndexOf('.');
    String idPrefix = rest.substring(dot + 1);
    return matchesSlotOrNode(rest, slot, node, nodeHasNameOrId)
        || (dot > 0
            && !idPrefix.isEmpty()
            && id.startsWith(idPrefix)
            && matchesSlotOrNode(rest.substring(0, dot), slot, node, nodeHasNameOrId));
  }

  private static boolean matchesSlotOrNode(
      String text, long slot, @Nullable NodeId node, BiPredicate<NodeId, String> nodeHasNameOrId) {
    return text.equals(Long.toString(slot))
        || (slot == 0 && node != null && nodeHasNameOrId.test(node, text));
  }
}
