package io.skep.model.spec.container;

import io.skep.model.json.DockerJson;
import io.skep.model.json.OmitZero;
import io.skep.model.spec.fault.SpecFaults;
import org.jspecify.annotations.Nullable;

/** Options of a bind mount. */
@DockerJson
public record BindOptions(
    @Nullable String propagation,
    @OmitZero boolean nonRecursive,
    @OmitZero boolean createMountpoint,
    @OmitZero boolean readOnlyNonRecursive,
    @OmitZero boolean readOnlyForceRecursive) {
  /** Returns the form that Swarm stores, with the default propagation filled in. */
  BindOptions normalized() {
    return new BindOptions(
        SpecFaults.isEmpty(propagation) ? "rprivate" : propagation,
        nonRecursive,
        createMountpoint,
        readOnlyNonRecursive,
        readOnlyForceRecursive);
  }
}
