package io.skep.testbed.csi;

import io.grpc.Status;
import java.util.List;
import java.util.function.Predicate;

/** The calls that a {@link Fault} is to catch. */
public final class Selection {

  private final List<Fault> faults;
  private final Predicate<Call> selects;

  Selection(List<Fault> faults, Predicate<Call> selects) {
    this.faults = faults;
    this.selects = selects;
  }

  /** Narrows it to a volume, by name. */
  public Selection of(String volume) {
    return matching(call -> call.volume().equals(volume));
  }

  /** Narrows it to the calls about a host, in the sense of {@link Call#targetHost}. */
  public Selection on(String host) {
    return matching(call -> call.targetHost().equals(host));
  }

  /** Narrows it in any other way. */
  public Selection matching(Predicate<Call> condition) {
    return new Selection(faults, selects.and(condition));
  }

  /** Lets the calls hang before they take effect. */
  public Fault hang() {
    return add(new Fault(selects, null));
  }

  /** Lets the calls fail without effect. */
  public Fault fail(Status.Code code, String message) {
    return add(new Fault(selects, code.toStatus().withDescription(message)));
  }

  private Fault add(Fault fault) {
    faults.add(fault);
    return fault;
  }
}
