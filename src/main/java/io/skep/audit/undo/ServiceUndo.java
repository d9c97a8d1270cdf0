package io.skep.audit.undo;

import io.skep.entity.service.AutomatedSpecs;
import io.skep.model.spec.Autoscaling;
import io.skep.model.spec.ServiceSpec;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * A service's spec with one change reverted, except for the {@code conflicts}: the fields that were
 * changed again later. Later changes by users and automation stay.
 */
public record ServiceUndo(ServiceSpec spec, List<String> conflicts) {
  /** Reverts the change from {@code old} to {@code changed} in the current spec. */
  public static ServiceUndo of(ServiceSpec current, ServiceSpec old, ServiceSpec changed) {
    // With autoscaling and no explicit replica count, the change did not set the replicas.
    ServiceSpec effectiveChanged =
        Autoscaling.isRequested(changed) && AutomatedSpecs.explicitReplicas(changed) == null
            ? changed.withMode(old.mode())
            : changed;
    // Apply automation's later changes (such as scaling) to both specs, so they do not conflict.
    SpecChange change =
        new SpecChange(old, SpecChange.normalized(effectiveChanged)).rebasedOnto(current);
    Record rebasedOld = Objects.requireNonNull(change.oldSpec());
    SpecMerge merge = new SpecMerge();
    Record merged = merge.revert(current, rebasedOld, change.newSpec());
    // Reuse an existing spec, because one that is equal only as JSON would replace the tasks.
    Record reverted =
        Stream.of(current, old, rebasedOld)
            .filter(each -> SpecLookup.same(each, merged))
            .findFirst()
            .orElse(merged);
    return new ServiceUndo((ServiceSpec) SpecChange.normalized(reverted), merge.conflicts());
  }

  /** Whether only scaling or automation has changed the service since the earlier spec. */
  public static boolean hasNoUserChange(ServiceSpec current, ServiceSpec earlier) {
    return SpecLookup.same(
        current,
        new SpecChange(null, earlier.withMode(current.mode())).rebasedOnto(current).newSpec());
  }
}
