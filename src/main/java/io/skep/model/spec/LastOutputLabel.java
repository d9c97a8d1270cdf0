package io.skep.model.spec;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The label by which a service opts out of retaining the last output of its failed tasks. */
public final class LastOutputLabel {
  public static final String LABEL = "io.skep.last-output";

  private LastOutputLabel() {}

  public static boolean isValid(String value) {
    return value.equals("on") || value.equals("off");
  }

  /** Whether a service's labels allow retaining the output. An invalid value does not. */
  public static boolean allowsStoring(@Nullable Map<String, String> labels) {
    return labels == null || labels.getOrDefault(LABEL, "on").equals("on");
  }
}
