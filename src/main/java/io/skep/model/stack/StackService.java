package io.skep.model.stack;

import io.skep.model.spec.ServiceSpec;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A service of a stack, with its {@code depends_on} entries.
 *
 * @param spec as a client would send it, but with secrets and configs referenced only by name
 * @param legacySpec the spec that Skep 0.4.0's conversion rules give for the same file, if those
 *     rules produced the deployed service; otherwise null
 */
public record StackService(
    ServiceSpec spec, List<Dependency> dependencies, @Nullable ServiceSpec legacySpec) {
  public StackService {
    dependencies = List.copyOf(dependencies);
  }

  /** Returns its full name, such as {@code shop_web}. */
  public String name() {
    return Objects.requireNonNullElse(spec.name(), "");
  }
}
