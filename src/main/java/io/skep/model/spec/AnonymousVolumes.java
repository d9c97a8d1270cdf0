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
 * The service label that makes each slot (replica) keep its anonymous volumes, including those that
 * the image declares, from one task to the next. Its value is {@code keep}, {@code discard}, or a
 * list of existing volumes for the slots to adopt, which implies {@code keep}.
 */
public final class AnonymousVolumes {
  public static final String LABEL = "io.skep.volumes.anonymous";

  /** The placeholder name for all anonymous volumes of a slot; no real volume can have it. */
  public static final String PLACEHOLDER = "(anonymous)";

  public static final String KEEP = "keep";
  public static final String DISCARD = "discard";

  private static final Pattern ENTRY =
      Pattern.compile("\\G(\\d{1,9}):(/.{0,4096}?)=([0-9a-f]{64})(?:,|$)");

  /** An anonymous volume of a previous container, which the slot mounts if its node has it. */
  public record Adopted(long slot, String target, String volume) {
    private String text() {
      return slot + ":" + target + "=" + volume;
    }
  }

  private AnonymousVolumes() {}

  public static boolean areRetained(@Nullable Map<String, String> labels) {
    return labels != null && (KEEP.equals(labels.get(LABEL)) || !listedInLabel(labels).isEmpty());
  }

  public static List<Adopted> listedInLabel(@Nullable Map<String, String> labels) {
    return ENTRY
        .matcher(labels == null ? "" : labels.getOrDefault(LABEL, ""))
        .results()
        .map(it -> new Adopted(Long.parseLong(it.group(1)), it.group(2), it.group(3)))
        .toList();
  }

  /** Returns the label value that keeps all volumes and adopts the given ones. */
  public static String labelValue(List<Adopted> adopted) {
    return adopted.isEmpty()
        ? KEEP
        : adopted.stream().map(Adopted::text).distinct().collect(Collectors.joining(","));
  }

  /**
   * Returns the name for a slot's anonymous volume. It depends on the stack, so that a role limited
   * to one stack cannot reach the data of a same-named service in another stack.
   */
  public static String volumeName(
      String service, Map<String, String> labels, long slot, String target) {
    byte[] digest = Sha256.of(labels.getOrDefault(StackSpec.NAMESPACE, "") + "\n" + target);
    String lastSegment = target.replaceAll(".*/|[^\\w.-]", "");
    return "%s.%d.%.32s-%s"
        .formatted(service, slot, lastSegment, HexFormat.of().formatHex(digest, 0, 8));
  }

  /** Normalizes a mount's target path, by which its volume is identified. */
  public static String normalizeTarget(@Nullable String path) {
    return String.valueOf(path).replaceAll("/(\\.?/)+", "/").replaceFirst("(?<=.)/\\.?$", "");
  }

  /** Whether the volume is anonymous, or named by {@link #volumeName} for this service. */
  public static boolean isAnonymousVolume(String volume, String service) {
    return volume.matches("[0-9a-f]{64}|" + Pattern.quote(service) + "\\.\\d+\\..*-[0-9a-f]{16}");
  }

  /** Carries the current spec's label over to an older spec, so that a rollback loses no data. */
  public static ServiceSpec carryOverLabel(ServiceSpec older, ServiceSpec current) {
    return older.label(LABEL).filter(value -> !value.equals(KEEP)).isEmpty()
            && areRetained(current.labels())
        ? older.withLabel(LABEL, current.label(LABEL).orElseThrow())
        : older;
  }

  public static Optional<SpecFault> validate(ServiceSpec spec) {
    return spec.label(LABEL)
        .filter(
            value ->
                !value.equals(DISCARD) && !value.equals(labelValue(listedInLabel(spec.labels()))))
        .map(
            value ->
                SpecFault.malformed(
                    "label %s: %s (expected: keep or discard)"
                        .formatted(LABEL, SpecFaults.quoted(value))));
  }
}
