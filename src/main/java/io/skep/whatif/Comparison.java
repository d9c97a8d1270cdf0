package io.skep.whatif;

import io.skep.entity.node.Node;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.spec.node.Resources;
import io.skep.state.Slot;
import io.skep.state.Versioned;
import io.skep.whatif.NodeWaits.Wait;
import io.skep.whatif.PeakReservations.Reserved;
import io.skep.whatif.PlacementHistory.Interval;
import io.skep.whatif.Report.Fidelity;
import io.skep.whatif.Report.Load;
import io.skep.whatif.Report.Moved;
import io.skep.whatif.Report.Totals;
import io.skep.whatif.Report.Waiting;
import io.skep.whatif.Shortages.Shortage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Compares two runs of the swarm over the same period for a what-if report: a baseline ({@code was}
 * in the report) and an alternative ({@code would}). A slot is one replica of a service.
 */
final class Comparison {
  private static final Duration MIN_REPORTED_DIFFERENCE = Duration.ofSeconds(1);

  private final RunStatistics baseline;
  private final RunStatistics alternative;
  private final ReportNames names;

  Comparison(RunStatistics baseline, RunStatistics alternative, ReportNames names) {
    this.baseline = baseline;
    this.alternative = alternative;
    this.names = names;
  }

  /** Counts the placements that went to the same node in both runs, slot by slot, in order. */
  Fidelity fidelity() {
    long all = 0;
    long same = 0;
    for (Slot slot : slots()) {
      List<NodeId> baselineNodes = chosenNodes(baseline, slot);
      List<NodeId> alternativeNodes = chosenNodes(alternative, slot);
      all += Math.max(baselineNodes.size(), alternativeNodes.size());
      for (int i = 0; i < Math.min(baselineNodes.size(), alternativeNodes.size()); i++) {
        same += baselineNodes.get(i).equals(alternativeNodes.get(i)) ? 1 : 0;
      }
    }
    return new Fidelity(all, same);
  }

  /** Returns the slots whose node the scheduler chooses, which excludes global services. */
  private Set<Slot> slots() {
    Set<Slot> all = new HashSet<>(baseline.placements().all().keySet());
    all.addAll(alternative.placements().all().keySet());
    all.removeIf(slot -> slot.node() != null);
    return all;
  }

  private static List<NodeId> chosenNodes(RunStatistics run, Slot slot) {
    return run.placements().of(slot).stream() // each interval is a task's time on a node
        .filter(Interval::placedInPeriod)
        .map(Interval::node)
        .toList();
  }

  Totals baselineTotals() {
    return totals(baseline);
  }

  Totals alternativeTotals() {
    return totals(alternative);
  }

  private static Totals totals(RunStatistics run) {
    return new Totals(
        run.finalView().nodes().size(),
        run.placements().all().values().stream()
            .flatMap(List::stream)
            .filter(Interval::placedInPeriod)
            .count(),
        seconds(sum(run.waits().all().values().stream().map(Wait::length).toList())),
        run.waits().all().values().stream().filter(Wait::stillWaiting).count(),
        seconds(
            sum(
                run.shortages().services().stream()
                    .map(id -> run.shortages().of(id).length())
                    .toList())));
  }

  private static Duration sum(List<Duration> durations) {
    return durations.stream().reduce(Duration.ZERO, Duration::plus);
  }

  /** Returns the tasks that were on different nodes in the two runs, sorted by name. */
  List<Moved> moved() {
    List<Moved> moved = new ArrayList<>();
    slots().forEach(slot -> moved.addAll(moved(slot)));
    moved.sort(
        Comparator.comparing(Moved::task).thenComparing(Moved::was).thenComparing(Moved::would));
    return moved;
  }

  private record NodePair(NodeId baseline, NodeId alternative) {}

  private List<Moved> moved(Slot slot) {
    Map<NodePair, Duration> times = new HashMap<>();
    for (Interval before : baseline.placements().of(slot)) {
      for (Interval after : alternative.placements().of(slot)) {
        if (!before.node().equals(after.node())) {
          times.merge(
              new NodePair(before.node(), after.node()), overlap(before, after), Duration::plus);
        }
      }
    }
    return times.entrySet().stream()
        .filter(each -> isSignificant(each.getValue()))
        .map(
            each ->
                new Moved(
                    names.slot(slot),
                    names.node(each.getKey().baseline()),
                    names.node(each.getKey().alternative()),
                    seconds(each.getValue())))
        .toList();
  }

  private static Duration overlap(Interval a, Interval b) {
    Instant from = a.from().isAfter(b.from()) ? a.from() : b.from();
    Instant until = a.until().isBefore(b.until()) ? a.until() : b.until();
    return until.isAfter(from) ? Duration.between(from, until) : Duration.ZERO;
  }

  /** Returns the slots whose wait for a node differs in length or never ends, sorted by name. */
  List<Waiting> waits() {
    Set<Slot> slots = new HashSet<>(baseline.waits().all().keySet());
    slots.addAll(alternative.waits().all().keySet());
    List<Waiting> waits = new ArrayList<>();
    for (Slot slot : slots) {
      Wait before = baseline.waits().of(slot);
      Wait after = alternative.waits().of(slot);
      if (after.stillWaiting() || isSignificant(after.length().minus(before.length()))) {
        waits.add(
            new Waiting(
                names.slot(slot),
                seconds(before.length()),
                seconds(after.length()),
                after.equals(Wait.NONE) ? before.reason() : after.reason(),
                after.stillWaiting()));
      }
    }
    waits.sort(Comparator.comparing(Waiting::task));
    return waits;
  }

  /** Returns the services whose time with too few running tasks differs, sorted by name. */
  List<Report.Shortage> shortages() {
    Set<ServiceId> services = new HashSet<>(baseline.shortages().services());
    services.addAll(alternative.shortages().services());
    List<Report.Shortage> all = new ArrayList<>();
    for (ServiceId id : services) {
      Shortage before = baseline.shortages().of(id);
      Shortage after = alternative.shortages().of(id);
      if (isSignificant(after.length().minus(before.length()))) {
        all.add(
            new Report.Shortage(
                names.service(id),
                seconds(before.length()),
                seconds(after.length()),
                after.maxMissing()));
      }
    }
    all.sort(Comparator.comparing(Report.Shortage::service));
    return all;
  }

  /** Returns the peak reservations of the nodes that exist after either run, sorted by name. */
  List<Load> loads() {
    Map<NodeId, Versioned<Node>> nodes = new HashMap<>(baseline.finalView().nodes());
    nodes.putAll(alternative.finalView().nodes());
    return nodes.entrySet().stream()
        .map(node -> load(node.getKey(), capacity(node.getValue().value())))
        .sorted(Comparator.comparing(Load::node))
        .toList();
  }

  private Load load(NodeId id, Reserved capacity) {
    Reserved before = baseline.reservations().peak(id);
    Reserved after = alternative.reservations().peak(id);
    return new Load(
        names.node(id),
        capacity.nanoCpus(),
        capacity.memoryBytes(),
        before.nanoCpus(),
        after.nanoCpus(),
        before.memoryBytes(),
        after.memoryBytes());
  }

  private static Reserved capacity(Node node) {
    Resources resources = node.description() == null ? null : node.description().resources();
    return resources == null
        ? Reserved.NONE
        : new Reserved(resources.nanoCpus(), resources.memoryBytes());
  }

  private static boolean isSignificant(Duration difference) {
    return difference.abs().compareTo(MIN_REPORTED_DIFFERENCE) >= 0;
  }

  private static double seconds(Duration duration) {
    return duration.toMillis() / 1000.0;
  }
}
