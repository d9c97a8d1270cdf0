package io.skep.audit.history;

import io.skep.model.NodeId;
import io.skep.model.OneOff;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A parsed task name as Skep or Docker print it: {@code web.1}, {@code web.HOSTNAME} or {@code
 * web.NODEID}. Container names append the task id; log prefixes append a short task id and
 * {@code @HOSTNAME}.
 *
 * @param service the service name; empty if the text is not a task name
 * @param rest the text after the service name and its dot
 */
record TaskName(String service, String rest) {
  static TaskName of(String text) {
    String name = text.replaceFirst("^/", "").replaceFirst("@[^@]*$", "");
    int dot = name.indexOf('.');
    if (dot > 0 && name.startsWith(OneOff.name("") + ".", dot)) {
      dot = name.indexOf('.', dot + 1);
    }
    return dot < 1
        ? new TaskName("", "")
        : new TaskName(name.substring(0, dot), name.substring(dot + 1));
  }

  /** Whether this name denotes the given task, which must belong to the named service. */
  boolean matches(
      String id, long slot, @Nullable NodeId node, BiPredicate<NodeId, String> isCalled) {
    int dot = rest.lastIndexOf('.');
    String tail = rest.substring(dot + 1);
    return isPlace(rest, slot, node, isCalled)
        || (dot > 0
            && !tail.isEmpty()
            && id.startsWith(tail)
            && isPlace(rest.substring(0, dot), slot, node, isCalled));
  }

  private static boolean isPlace(
      String place, long slot, @Nullable NodeId node, BiPredicate<NodeId, String> isCalled) {
    return place.equals(Long.toString(slot))
        || (slot == 0 && node != null && isCalled.test(node, place));
  }
}
