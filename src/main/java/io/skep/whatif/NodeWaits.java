package io.skep.whatif;

import io.skep.entity.task.Task;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskState;
import io.skep.state.Slot;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Collects for {@code skep what-if} how long each slot (replica) waited for a node, and why. */
final class NodeWaits implements RunStatistics.TaskListener {
  /** A slot's total waiting time, with the scheduler's latest message as the reason. */
  record Wait(Duration length, String reason, boolean stillWaiting) {
    static final Wait NONE = new Wait(Duration.ZERO, "", false);
  }

  private record OpenWait(Slot slot, Instant since, String reason) {}

  private final Map<Slot, Wait> waits = new HashMap<>();
  private final Map<TaskId, OpenWait> open = new HashMap<>();

  @Override
  public void changed(
      SwarmView view, TaskId id, @Nullable Task before, @Nullable Task after, Instant now) {
    String reason = after == null || !after.isRunnable() ? null : after.status().err();
    if (after != null && after.state() == TaskState.PENDING && reason != null) {
      OpenWait current = open.get(id);
      Instant since = current == null ? now : current.since();
      open.put(id, new OpenWait(Slot.of(view, after), since, reason));
    } else {
      close(id, now, false);
    }
  }

  private void close(TaskId id, Instant now, boolean atEnd) {
    OpenWait closed = open.remove(id);
    if (closed != null) {
      Duration before = of(closed.slot()).length();
      Duration length = before.plus(Duration.between(closed.since(), now));
      waits.put(closed.slot(), new Wait(length, closed.reason(), atEnd));
    }
  }

  @Override
  public void end(Instant now) {
    List.copyOf(open.keySet()).forEach(id -> close(id, now, true));
  }

  Wait of(Slot slot) {
    return waits.getOrDefault(slot, Wait.NONE);
  }

  Map<Slot, Wait> all() {
    return waits;
  }
}
