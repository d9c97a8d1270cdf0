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
 * Tells one client of Compose when the containers of a stack start, and when they are over. Compose
 * stops following when all are over, so a container counts as over only after its successor has
 * started, or if none is to come. Not thread-safe.
 */
public final class FollowedSlots {
  /**
   * The start or the end of a container.
   *
   * @param attributes as in the engine's events: labels, {@code name}, and {@code exitCode} at the
   *     end
   */
  public record Change(String container, boolean isStart, Map<String, String> attributes) {}

  /** The task that has started last in a slot, and whether the slot is over. */
  private record Run(Entry entry, Map<String, String> attributes, boolean isOver) {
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

    /** {@code docker restart} keeps the task, and changes only the process ID. */
    boolean isAfter(Run other) {
      return entry.id().equals(other.entry.id())
          ? status().pid() != 0 && status().pid() != other.status().pid()
          : entry.created() > other.entry.created();
    }
  }

  private final String stack;
  private final Predicate<Service> mayRead;
  private Map<Slot, Run> runs = Map.of();

  /** Creates it for a client that may see only some of the services. */
  public FollowedSlots(String stack, Predicate<Service> mayRead) {
    this.stack = stack;
    this.mayRead = mayRead;
  }

  /** Returns what has happened since the last call: first the starts, and then the ends. */
  public List<Change> changes(SwarmView view, Instant now) {
    Map<Slot, Run> before = runs;
    runs = lastRuns(view, now);
    List<Change> starts = new ArrayList<>();
    List<Change> ends = new ArrayList<>();
    before.forEach(
        (slot, known) -> {
          Run run = runs.get(slot);
          if (!known.isOver()
              && (run == null
                  || !run.status().containerId().equals(known.status().containerId()))) {
            ends.add(known.end());
          }
        });
    runs.forEach(
        (slot, run) -> {
          Run known = before.get(slot);
          boolean isNew = known == null || run.isAfter(known);
          if (isNew) {
            starts.add(run.start());
          }
          if (run.isOver() && (isNew || (known != null && !known.isOver()))) {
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
      for (SlotHistory slot : SlotHistory.of(view, id, _ -> true)) {
        boolean isOver =
            slot.tasks().stream().allMatch(it -> it.task().state().isTerminal())
                && (service.isStopped()
                    || !Restarts.follow(view, slot.slot(), slot.current().id(), now));
        // The view may forget a task before its successor starts.
        Stream.concat(
                slot.tasks().reversed().stream()
                    .filter(it -> it.task().hasStarted() && it.task().status().namesContainer()),
                Stream.ofNullable(runs.get(slot.slot())).map(Run::entry))
            .max(Comparator.comparingLong(Entry::created))
            .ifPresent(it -> last.put(slot.slot(), new Run(it, attributes(stacks, it), isOver)));
      }
    }
    return last;
  }

  private static Map<String, String> attributes(ComposeStacks stacks, Entry entry) {
    Map<String, String> attributes = new HashMap<>(stacks.labels(entry.task()).orElse(Map.of()));
    attributes.put("name", stacks.shownName(entry.task()));
    return attributes;
  }
}
