package io.skep.model.spec;

import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** When a node pulls the image of a task: the values of {@link ContainerOption#PULL}. */
public enum PullPolicy {
  /** For each task. This is the default. */
  ALWAYS("always"),
  /** Only if the node does not have the image. The service's later tasks there reuse it. */
  MISSING("missing"),
  /** Like {@link #MISSING}; set when Skep replaces Compose's containers, and kept by redeploys. */
  TAKEN_OVER("taken-over"),
  /** Like {@link #MISSING}, but a task fails if its node does not have the image. */
  NEVER("never");

  private final String labelValue;

  PullPolicy(String labelValue) {
    this.labelValue = labelValue;
  }

  public String labelValue() {
    return labelValue;
  }

  public static Optional<PullPolicy> of(@Nullable TaskSpec task) {
    String value = ContainerOption.of(task).get(ContainerOption.PULL);
    return Stream.of(values()).filter(each -> each.labelValue.equals(value)).findFirst();
  }
}
