package io.skep.agent.memory;

import io.skep.agent.memory.Call.Operation;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/** Records the calls to an in-memory engine, and queues the faults to inject into later calls. */
final class CallLog {
  private static final int MAX_CALLS = 10_000;

  private final Map<Operation, Deque<Fault>> faults = new EnumMap<>(Operation.class);
  private final Deque<Call> calls = new ArrayDeque<>();

  void failNext(Operation operation, Fault fault) {
    faults.computeIfAbsent(operation, key -> new ArrayDeque<>()).add(fault);
  }

  /** Records a call; returns the fault to inject, or null. */
  @Nullable Fault recordCall(Operation operation, String target) {
    calls.add(new Call(operation, target));
    if (calls.size() > MAX_CALLS) {
      calls.removeFirst();
    }
    Deque<Fault> pending = faults.get(operation);
    return pending == null ? null : pending.poll();
  }

  List<Call> calls() {
    return List.copyOf(calls);
  }

  /** Blocks until interrupted, to simulate a call that hangs. */
  static void hang() {
    try {
      new LinkedBlockingQueue<Boolean>().take();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
