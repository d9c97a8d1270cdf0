package io.skep.model.spec;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The label by which a service forbids to keep the last output of its failed tasks. */
public final class LastOutputLabel {
  public static final String LABEL = "io.skep.last-output";

  private LastOutputLabel() {}

  /** Whether this is {@code on} or {@code off}. */
  public static boolean isValid(String value) {
    return value.equals("on") || value.equals("off");
  }

  /** Whether these labels of a service allow it. A value that cannot be read does not. */
  public static boolean allows(@Nullable Map<String, String> labels) {
    return labels == null || labels.getOrDefault(LABEL, "on").equals("on");
  }
}
