package io.skep.orchestrator;

import io.skep.entity.service.Service;
import io.skep.model.ServiceId;
import io.skep.model.spec.ContainerStatus;
import io.skep.model.spec.TaskStatus;
import io.skep.state.ComposeStacks;
import io.skep.state.Slot;
import io.skep.state.SlotHistory;
import io.skep.state.SlotHistory.Entry;
import io.skep.state.SwarmView;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Derives container start and exit events of a stack for one Docker Compose client. Compose stops
 * following once all containers have exited, so an exit is reported only after the successor has
 * started, or if there will be none. Not thread-safe.
 */
public final class ComposeEventTracker {
  /** A container's start or exit, with Docker's event attributes: labels, name and exit code. */
  public record Change(String container, boolean isStart, Map<String, String> attributes) {}

  /** The task that started last in a slot (a replica), and whether the slot has ended for good. */
  private record Run(Entry entry, Map<String, String> attributes, boolean isFinished) {
    TaskStatus status() {
      return entry.task().status();
    }

    Change start() {
      return new Change(status().containerId(), true, attributes);
    }

    Change end() {
      ContainerStatus container = Objects.requireNonNull(status().containerStatus());
      Map<String, String> ended = new HashMap<>(attributes);
      ended.put("exitCode", Long.toString(container.exitCode()));
      return new Change(status().containerId(), false, ended);
    }

    /** Also compares process IDs, because {@code docker restart} keeps the same task. */
    boolean isNewerThan(Run other) {
      return entry.id().equals(other.entry.id())
          ? status().pid() != 0 && status().pid() != other.status().pid()
          : entry.createdIndex() > other.entry.createdIndex();
    }
  }

  private final String stack;
  private final Predicate<Service> mayRead;
  private Map<Slot, Run> runs = Map.of();

  public ComposeEventTracker(String stack, Predicate<Service> mayRead) {
    this.stack = stack;
    this.mayRead = mayRead;
  }

  /** Returns the changes since the last call: first the starts, then the exits. */
  public List<Change> changes(SwarmView view, Instant now) {
    Map<Slot, Run> previousRuns = runs;
    runs = lastRuns(view, now);
    List<Change> starts = new ArrayList<>();
    List<Change> ends = new ArrayList<>();
    previousRuns.forEach(
        (slot, previous) -> {
          Run run = runs.get(slot);
          if (!previous.isFinished()
              && (run == null
                  || !run.status().containerId().equals(previous.status().containerId()))) {
            ends.add(previous.end());
          }
        });
    runs.forEach(
        (slot, run) -> {
          Run previous = previousRuns.get(slot);
          boolean isNew = previous == null || run.isNewerThan(previous);
          if (isNew) {
            starts.add(run.start());
          }
          if (run.isFinished() && (isNew || (previous != null && !previous.isFinished()))) {
            ends.add(run.end());
          }
        });
    return Stream.concat(starts.stream(), ends.stream()).toList();
  }

  private Map<Slot, Run> lastRuns(SwarmView view, Instant now) {
    ComposeStacks stacks = new ComposeStacks(view);
    Map<Slot, Run> last = new LinkedHashMap<>();
    for (ServiceId id : stacks.services(stack)) {
      Service service = view.service(id).orElseThrow().value();
      if (!mayRead.test(service)) {
        continue;
      }
      for (SlotHistory history : SlotHistory.of(view, id, _ -> true)) {
        boolean isFinished =
            history.tasks().stream().allMatch(it -> it.task().state().isTerminal())
                && (service.isStopped()
                    || !Restarts.willReplace(view, history.slot(), history.current().id(), now));
        // Includes the last known run, because a task may be deleted before its successor starts.
        Stream.concat(
                history.tasks().reversed().stream()
                    .filter(it -> it.task().hasStarted() && it.task().status().hasContainerId()),
                Stream.ofNullable(runs.get(history.slot())).map(Run::entry))
            .max(Comparator.comparingLong(Entry::createdIndex))
            .ifPresent(
                it -> last.put(history.slot(), new Run(it, attributes(stacks, it), isFinished)));
      }
    }
    return last;
  }

  private static Map<String, String> attributes(ComposeStacks stacks, Entry slotTask) {
    Map<String, String> attributes = new HashMap<>(stacks.labels(slotTask.task()).orElse(Map.of()));
    attributes.put("name", stacks.displayName(slotTask.task()));
    return attributes;
  }
}
