package io.skep.model.spec;

import io.skep.model.Sha256;
import io.skep.model.spec.container.ContainerSpec;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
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

  /** The service label with the {@code container_name} of a Compose file. */
  public static final String CONTAINER_NAME_LABEL = "io.skep.compose.container-name";

  /** The container label with the result of {@link #containerName}. */
  public static final String NAME_LABEL = "io.skep.compose.name";

  /** The service label of a Compose file that names the release whose rules have converted it. */
  public static final String RULES_LABEL = "io.skep.compose.rules";

  /** Of a service or network. */
  public static final int MAX_NAME_LENGTH = 63;

  private static final int DIGEST_BYTES = 3;

  private ComposeService() {}

  /** Returns the full name of a service of a Compose file, which cannot have its key's dots. */
  public static String fullName(String stack, String key) {
    return shortened(stack + "_" + key.replace('.', '-'), MAX_NAME_LENGTH);
  }

  /** Cuts a name that is longer than a swarm allows, and ends it with a digest of the whole. */
  public static String shortened(String name, int maxLength) {
    if (name.length() <= maxLength) {
      return name;
    }
    String digest = HexFormat.of().formatHex(Sha256.of(name), 0, DIGEST_BYTES);
    return name.substring(0, maxLength - digest.length() - 1) + "-" + digest;
  }

  /**
   * Returns the key that a service of a stack has in its files; empty for any other service. Only a
   * container label has a key with a dot, or one that is too long for the name.
   */
  public static Optional<String> key(String service, Map<String, String> labels, TaskSpec task) {
    ContainerSpec container = task.containerSpec();
    String labelled = name(container == null ? null : container.labels());
    return Optional.ofNullable(labels.get(ServiceSpec.STACK_LABEL))
        .filter(
            stack -> service.startsWith(stack + "_") || service.equals(fullName(stack, labelled)))
        .map(stack -> labelled.isEmpty() ? service.substring(stack.length() + 1) : labelled);
  }

  /**
   * Returns the name that Compose gives the container of a slot: {@code container_name}, or else
   * {@code STACK-KEY-SLOT}. Empty for a service outside of a stack.
   */
  public static Optional<String> containerName(
      String service, Map<String, String> labels, TaskSpec task, long slot) {
    long number = Math.max(slot, 1);
    return key(service, labels, task)
        .map(
            key ->
                Optional.ofNullable(labels.get(CONTAINER_NAME_LABEL))
                    .or(() -> nameInAliases(key, labels, task))
                    .filter(_ -> number == 1)
                    .orElse(defaultName(labels, key, number)));
  }

  private static String defaultName(Map<String, String> labels, String key, long number) {
    return labels.get(ServiceSpec.STACK_LABEL) + "-" + key + "-" + number;
  }

  /**
   * Release 0.4.0 kept the container's name only as the network alias that follows the service's
   * key, and added none if the two are the same.
   */
  private static Optional<String> nameInAliases(
      String key, Map<String, String> labels, TaskSpec task) {
    return Stream.<List<NetworkAttachment>>ofNullable(task.networks())
        .filter(_ -> "compose".equals(labels.get(FORMAT_LABEL)))
        .flatMap(List::stream)
        .flatMap(network -> Stream.<List<String>>ofNullable(network.aliases()))
        .filter(names -> names.contains(key) && !names.contains(defaultName(labels, key, 1)))
        .map(names -> names.get(Math.min(names.lastIndexOf(key) + 1, names.size() - 1)))
        .findFirst();
  }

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
