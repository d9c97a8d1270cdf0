package io.skep.model.spec;

import io.skep.model.spec.container.ContainerSpec;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The container label of a task that behaves as under Docker Compose. A failing health check does
 * not stop it, it gets connections while its service has no healthy task, and within it the
 * service's name, which is the label's value, stands for its own address.
 */
public final class ComposeService {
  public static final String LABEL = "io.skep.compose.service";

  /** The service label that has the value {@code compose} in a stack that is read as Compose. */
  public static final String FORMAT_LABEL = "io.skep.format";

  private ComposeService() {}

  /** Whether it comes from a Compose file, even if its tasks keep Swarm's rules. */
  public static boolean isOfComposeFile(ServiceSpec spec) {
    return spec.label(FORMAT_LABEL).filter("compose"::equals).isPresent();
  }

  /** Whether the task has the label. */
  public static boolean is(TaskSpec task) {
    ContainerSpec container = task.containerSpec();
    return container != null && !name(container.labels()).isEmpty();
  }

  /** Returns the name in the labels of a container's spec; empty if there is none. */
  public static String name(@Nullable Map<String, String> labels) {
    String name = labels == null ? null : labels.get(LABEL);
    return name != null && name.matches("[\\w.-]{1,253}") ? name : "";
  }
}
