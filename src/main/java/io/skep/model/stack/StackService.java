package io.skep.model.stack;

import io.skep.model.spec.ServiceSpec;
import java.util.List;
import java.util.Objects;

/**
 * A service of a stack.
 *
 * @param spec as a client would send it, except that it has only the names of secrets and configs
 */
public record StackService(ServiceSpec spec, List<Dependency> dependencies) {
  /** Copies its list. */
  public StackService {
    dependencies = List.copyOf(dependencies);
  }

  /** Returns its full name, such as {@code shop_web}. */
  public String name() {
    return Objects.requireNonNullElse(spec.name(), "");
  }
}
