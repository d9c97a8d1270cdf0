package io.skep.model.stack;

import io.skep.model.spec.ServiceSpec;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A service of a stack.
 *
 * @param spec as a client would send it, except that it has only the names of secrets and configs
 * @param earlier what Skep 0.4.0 makes of the same keys, if that release's rules have made the
 *     deployed service; else null
 */
public record StackService(
    ServiceSpec spec, List<Dependency> dependencies, @Nullable ServiceSpec earlier) {
  /** Copies its list. */
  public StackService {
    dependencies = List.copyOf(dependencies);
  }

  /** Returns its full name, such as {@code shop_web}. */
  public String name() {
    return Objects.requireNonNullElse(spec.name(), "");
  }
}
