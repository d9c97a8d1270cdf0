package io.skep.model.spec;

import io.skep.model.Sha256;
import io.skep.model.spec.fault.SpecFault;
import io.skep.model.spec.fault.SpecFaults;
import io.skep.model.stack.StackSpec;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The service label by which each slot keeps its volumes without a name, also those of its image,
 * from one task to the next. Its value is {@code keep}, {@code discard}, or a list of the volumes
 * that the slots have had before, which also keeps all others.
 */
public final class AnonymousVolumes {
  /** The label. */
  public static final String LABEL = "io.skep.volumes.anonymous";

  /** Stands for all such volumes of a slot among its homes; no volume can have this name. */
  public static final String SOURCE = "(anonymous)";

  /** The value that keeps them. */
  public static final String KEEP = "keep";

  /** The value by which each task gets empty ones. */
  public static final String DISCARD = "discard";

  private static final Pattern ENTRY =
      Pattern.compile("\\G(\\d{1,9}):(/.{0,4096}?)=([0-9a-f]{64})(?:,|$)");

  /** A volume of an earlier container, which a slot mounts if its node has it. */
  public record Adopted(long slot, String target, String volume) {
    private String text() {
      return slot + ":" + target + "=" + volume;
    }
  }

  private AnonymousVolumes() {}

  /** Whether a service with these labels keeps them. */
  public static boolean areKept(@Nullable Map<String, String> labels) {
    return labels != null && (KEEP.equals(labels.get(LABEL)) || !adopted(labels).isEmpty());
  }

  /** Returns the volumes that these labels list. */
  public static List<Adopted> adopted(@Nullable Map<String, String> labels) {
    return ENTRY
        .matcher(labels == null ? "" : labels.getOrDefault(LABEL, ""))
        .results()
        .map(it -> new Adopted(Long.parseLong(it.group(1)), it.group(2), it.group(3)))
        .toList();
  }

  /** Returns the value of the label that keeps all volumes, and adopts these. */
  public static String value(List<Adopted> adopted) {
    return adopted.isEmpty()
        ? KEEP
        : adopted.stream().map(Adopted::text).distinct().collect(Collectors.joining(","));
  }

  /**
   * Returns the name of a slot's own volume. It depends on the stack, so that a role which is
   * limited to one stack cannot reach what a namesake in another has left.
   */
  public static String name(String service, Map<String, String> labels, long slot, String target) {
    byte[] digest = Sha256.of(labels.getOrDefault(StackSpec.NAMESPACE, "") + "\n" + target);
    String last = target.replaceAll(".*/|[^\\w.-]", "");
    return "%s.%d.%.32s-%s".formatted(service, slot, last, HexFormat.of().formatHex(digest, 0, 8));
  }

  /** Returns the target of a mount in the form by which its volume is known. */
  public static String clean(@Nullable String path) {
    return String.valueOf(path).replaceAll("/(\\.?/)+", "/").replaceFirst("(?<=.)/\\.?$", "");
  }

  /** Whether a volume is one that a slot of this service keeps, or one without a name. */
  public static boolean isOne(String volume, String service) {
    return volume.matches("[0-9a-f]{64}|" + Pattern.quote(service) + "\\.\\d+\\..*-[0-9a-f]{16}");
  }

  /** Returns an earlier spec with the label of the present one, as going back must lose no data. */
  public static ServiceSpec keptIn(ServiceSpec earlier, ServiceSpec present) {
    return earlier.label(LABEL).filter(value -> !value.equals(KEEP)).isEmpty()
            && areKept(present.labels())
        ? earlier.withLabel(LABEL, present.label(LABEL).orElseThrow())
        : earlier;
  }

  /** Returns what is wrong with the label. */
  public static Optional<SpecFault> check(ServiceSpec spec) {
    return spec.label(LABEL)
        .filter(value -> !value.equals(DISCARD) && !value.equals(value(adopted(spec.labels()))))
        .map(
            value ->
                SpecFault.unreadable(
                    "label %s: %s (expected: keep or discard)"
                        .formatted(LABEL, SpecFaults.quoted(value))));
  }
}
