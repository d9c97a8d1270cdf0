package io.skep.audit.undo;

import io.skep.entity.service.AutomatedSpecs;
import io.skep.model.spec.Autoscaling;
import io.skep.model.spec.ServiceSpec;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The spec of a service without one of its changes. What users and automation have done since
 * stays.
 *
 * @param conflicts the fields that the change has set, and that keep a later value
 */
public record ServiceUndo(ServiceSpec spec, List<String> conflicts) {
  /** Takes the change from {@code old} to {@code changed} out of the present spec. */
  public static ServiceUndo of(ServiceSpec present, ServiceSpec old, ServiceSpec changed) {
    // A spec without replicas has left them to the autoscaler.
    ServiceSpec made =
        Autoscaling.isAsked(changed) && AutomatedSpecs.named(changed) == null
            ? changed.withMode(old.mode())
            : changed;
    Change change = new Change(old, Change.settled(made)).after(present);
    Record before = Objects.requireNonNull(change.old());
    SpecMerge merge = new SpecMerge();
    Record merged = merge.without(present, before, change.changed());
    // A spec that is equal only as JSON would replace the tasks that still have the old one.
    Record exact =
        Stream.of(present, old, before)
            .filter(each -> Specs.same(each, merged))
            .findFirst()
            .orElse(merged);
    return new ServiceUndo((ServiceSpec) Change.settled(exact), merge.conflicts());
  }

  /** Whether the service was at most scaled, or changed by automation, since it had a spec. */
  public static boolean isUntouched(ServiceSpec present, ServiceSpec then) {
    return Specs.same(
        present, new Change(null, then.withMode(present.mode())).after(present).changed());
  }
}
