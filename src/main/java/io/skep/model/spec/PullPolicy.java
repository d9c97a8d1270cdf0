package io.skep.model.spec;

import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** When a node pulls the image of a task: the values of {@link ContainerOption#PULL}. */
public enum PullPolicy {
  /** For each task, which is also what happens without the option. */
  ALWAYS("always"),
  /** Only if the node lacks it. The service's next tasks there get the same image. */
  MISSING("missing"),
  /** Like {@link #MISSING}, and later deployments keep it although no file asks for it. */
  TAKEN_OVER("taken-over"),
  /** Like {@link #MISSING}, but a task fails if its node lacks the image. */
  NEVER("never");

  private final String word;

  PullPolicy(String word) {
    this.word = word;
  }

  /** Returns the value of the label. */
  public String word() {
    return word;
  }

  /** Returns the one that a task asks for. */
  public static Optional<PullPolicy> of(@Nullable TaskSpec task) {
    String asked = ContainerOption.of(task).get(ContainerOption.PULL);
    return Stream.of(values()).filter(each -> each.word.equals(asked)).findFirst();
  }
}
