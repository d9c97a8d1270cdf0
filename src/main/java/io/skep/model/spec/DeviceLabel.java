package io.skep.model.spec;

import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.fault.SpecFault;
import io.skep.model.spec.fault.SpecFaults;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The host devices that a task gets, from a container label in its spec, never one inherited from
 * the image. CDI (Container Device Interface) names look like {@code nvidia.com/gpu=all}.
 */
public record DeviceLabel(List<Mapping> mappings, List<String> cdiNames) {
  public static final String LABEL = "io.skep.devices";
  public static final DeviceLabel NONE = new DeviceLabel(List.of(), List.of());

  private static final Pattern CDI_NAME =
      Pattern.compile("[A-Za-z][\\w.-]*/[A-Za-z][\\w.-]*=\\w[\\w.:-]*");
  private static final Pattern PATH = Pattern.compile("/+[^/\\p{C}]\\P{C}*");

  /** A device file or directory, with permissions out of r (read), w (write) and m (mknod). */
  public record Mapping(String host, String container, String permissions) {}

  public DeviceLabel {
    mappings = List.copyOf(mappings);
    cdiNames = List.copyOf(cdiNames);
  }

  /** Returns the label's value, valid or not; empty if the task asks for no devices. */
  public static String labelValue(@Nullable TaskSpec task) {
    ContainerSpec container = task == null ? null : task.containerSpec();
    Map<String, String> labels = container == null ? null : container.labels();
    return labels == null ? "" : Objects.requireNonNullElse(labels.get(LABEL), "").strip();
  }

  public static boolean isRequested(@Nullable TaskSpec task) {
    return !labelValue(task).isEmpty();
  }

  public static Optional<SpecFault> validate(String text) {
    try {
      var _ = parse(text);
      return Optional.empty();
    } catch (IllegalArgumentException e) {
      return Optional.of(SpecFault.malformed(String.valueOf(e.getMessage())));
    }
  }

  /** Parses comma-separated {@code --device} values; throws {@link IllegalArgumentException}. */
  public static DeviceLabel parse(String text) {
    if (text.isBlank()) {
      return NONE;
    }
    Map<String, Mapping> byTarget = new LinkedHashMap<>();
    List<String> names = new ArrayList<>();
    for (String entry : Stream.of(text.split(",", -1)).map(String::strip).distinct().toList()) {
      if (CDI_NAME.matcher(entry).matches()) {
        names.add(entry);
        continue;
      }
      Mapping mapping = mapping(entry);
      Mapping other = byTarget.put(mapping.container(), mapping);
      require(
          other == null || other.equals(mapping),
          entry,
          "one device for each path in the container");
    }
    return new DeviceLabel(List.copyOf(byTarget.values()), names);
  }

  private static Mapping mapping(String entry) {
    String[] parts = entry.split(":", -1);
    require(!entry.contains("{{"), entry, "no template, as labels are not expanded");
    require(
        parts.length <= 3 && PATH.matcher(parts[0]).matches(),
        entry,
        "/HOST[:/CONTAINER[:PERMISSIONS]], or a CDI name such as vendor.com/class=name");
    if (parts.length == 2 && arePermissions(parts[1])) {
      return new Mapping(parts[0], parts[0], parts[1]);
    }
    String target = parts.length > 1 ? parts[1] : parts[0];
    String permissions = parts.length > 2 ? parts[2] : "rwm";
    require(PATH.matcher(target).matches(), entry, "an absolute path in the container");
    require(arePermissions(permissions), entry, "permissions of r, w and m, each at most once");
    return new Mapping(parts[0], target, permissions);
  }

  private static boolean arePermissions(String text) {
    return text.matches("[rwm]{1,3}") && text.chars().distinct().count() == text.length();
  }

  private static void require(boolean condition, String entry, String expected) {
    if (!condition) {
      throw new IllegalArgumentException(
          "label %s: %s (expected: %s)".formatted(LABEL, SpecFaults.quoted(entry), expected));
    }
  }
}
