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
 * The labels and names of services that come from a Compose file. A service's "key" is its name in
 * that file, and a slot is a replica's number.
 *
 * <p>A task with the container label {@link #LABEL} behaves as under Docker Compose: a failing
 * health check does not stop it, it receives connections while its service has no healthy task, and
 * inside it the service's name (the label's value) resolves to its own address.
 */
public final class ComposeService {
  public static final String LABEL = "io.skep.compose.service";

  /** The service label that is {@code compose} if the stack came from Compose, not stack files. */
  public static final String FORMAT_LABEL = "io.skep.format";

  /** The service label with the {@code container_name} of a Compose file. */
  public static final String CONTAINER_NAME_LABEL = "io.skep.compose.container-name";

  /** The container label with the result of {@link #containerName}. */
  public static final String NAME_LABEL = "io.skep.compose.name";

  /** The service label that names the Skep release whose rules converted the Compose file. */
  public static final String RULES_LABEL = "io.skep.compose.rules";

  public static final int MAX_NAME_LENGTH = 63;

  private static final int DIGEST_BYTES = 3;

  private ComposeService() {}

  /** Returns the swarm service name for a Compose service key, with dots replaced by dashes. */
  public static String fullName(String stack, String key) {
    return truncateWithHash(stack + "_" + key.replace('.', '-'), MAX_NAME_LENGTH);
  }

  public static String truncateWithHash(String name, int maxLength) {
    if (name.length() <= maxLength) {
      return name;
    }
    String digest = HexFormat.of().formatHex(Sha256.of(name), 0, DIGEST_BYTES);
    return name.substring(0, maxLength - digest.length() - 1) + "-" + digest;
  }

  /**
   * Returns a stack service's key in its Compose files; empty for other services. Prefers the
   * container label, because the name cannot preserve a key that has dots or is too long.
   */
  public static Optional<String> keyInFile(
      String service, Map<String, String> labels, TaskSpec task) {
    ContainerSpec container = task.containerSpec();
    String keyFromLabel = labelledName(container == null ? null : container.labels());
    return Optional.ofNullable(labels.get(ServiceSpec.STACK_LABEL))
        .filter(
            stack ->
                service.startsWith(stack + "_") || service.equals(fullName(stack, keyFromLabel)))
        .map(
            stack -> keyFromLabel.isEmpty() ? service.substring(stack.length() + 1) : keyFromLabel);
  }

  /** Returns a slot's {@code container_name} or {@code STACK-KEY-SLOT}; empty without a stack. */
  public static Optional<String> containerName(
      String service, Map<String, String> labels, TaskSpec task, long slot) {
    long number = Math.max(slot, 1);
    return keyInFile(service, labels, task)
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
   * Recovers {@code container_name} from a spec of Skep 0.4.0, which stored it only as the network
   * alias after the service's key, and added no alias if the two were equal.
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

  /** Whether the service comes from a Compose file, even if its tasks follow Swarm's rules. */
  public static boolean isOfComposeFile(ServiceSpec spec) {
    return spec.label(FORMAT_LABEL).filter("compose"::equals).isPresent();
  }

  public static boolean hasComposeBehaviour(TaskSpec task) {
    ContainerSpec container = task.containerSpec();
    return container != null && !labelledName(container.labels()).isEmpty();
  }

  /** Returns the value of {@link #LABEL}; empty if it is missing or invalid. */
  public static String labelledName(@Nullable Map<String, String> labels) {
    String name = labels == null ? null : labels.get(LABEL);
    return name != null && name.matches("[\\w.-]{1,253}") ? name : "";
  }
}
