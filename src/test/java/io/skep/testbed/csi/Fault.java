package io.skep.testbed.csi;

import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Makes some calls hang or fail, until it is released. */
public final class Fault {

  private final Predicate<Call> selects;
  private final @Nullable Status failure;
  private final CompletableFuture<Boolean> released = new CompletableFuture<>();
  private final AtomicInteger hits = new AtomicInteger();

  Fault(Predicate<Call> selects, @Nullable Status failure) {
    this.selects = selects;
    this.failure = failure;
  }

  /** Returns how many calls it has caught. */
  public int hits() {
    return hits.get();
  }

  /** Ends the fault. Calls that hang then take effect, even if their callers have given up. */
  public void release() {
    released.complete(true);
  }

  /** Ends the fault; calls that hang fail and have no effect. */
  public void abort() {
    released.complete(false);
  }

  void apply(Call call) {
    if (released.isDone() || !selects.test(call)) {
      return;
    }
    hits.incrementAndGet();
    if (failure != null) {
      throw failure.asRuntimeException();
    }
    if (!released.join()) {
      throw Status.UNAVAILABLE.withDescription("the call was aborted").asRuntimeException();
    }
  }
}
