package io.skep.whatif;

import io.skep.entity.node.Node;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.spec.node.Resources;
import io.skep.state.Slot;
import io.skep.state.Versioned;
import io.skep.whatif.Report.Fidelity;
import io.skep.whatif.Report.Load;
import io.skep.whatif.Report.Moved;
import io.skep.whatif.Report.Totals;
import io.skep.whatif.Report.Waiting;
import io.skep.whatif.Reservations.Reserved;
import io.skep.whatif.Shortages.Shortage;
import io.skep.whatif.Stays.Stay;
import io.skep.whatif.Waits.Wait;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Compares two runs over the same period for a what-if report: a baseline and an alternative. */
final class Comparison {
  /** Shorter differences are not reported. */
  private static final Duration SHORTEST = Duration.ofSeconds(1);

  private final Course was;
  private final Course would;
  private final Names names;

  Comparison(Course was, Course would, Names names) {
    this.was = was;
    this.would = would;
    this.names = names;
  }

  /** Counts the placements that went to the same node in both runs, slot by slot, in order. */
  Fidelity fidelity() {
    long all = 0;
    long same = 0;
    for (Slot slot : slots()) {
      List<NodeId> then = placed(was, slot);
      List<NodeId> now = placed(would, slot);
      all += Math.max(then.size(), now.size());
      for (int i = 0; i < Math.min(then.size(), now.size()); i++) {
        same += then.get(i).equals(now.get(i)) ? 1 : 0;
      }
    }
    return new Fidelity(all, same);
  }

  /** Returns the slots whose node the scheduler chooses, which excludes global services. */
  private Set<Slot> slots() {
    Set<Slot> all = new HashSet<>(was.stays().all().keySet());
    all.addAll(would.stays().all().keySet());
    all.removeIf(slot -> slot.node() != null);
    return all;
  }

  private static List<NodeId> placed(Course course, Slot slot) {
    return course.stays().of(slot).stream().filter(Stay::placed).map(Stay::node).toList();
  }

  Totals was() {
    return totals(was);
  }

  Totals would() {
    return totals(would);
  }

  private static Totals totals(Course course) {
    return new Totals(
        course.last().nodes().size(),
        course.stays().all().values().stream().flatMap(List::stream).filter(Stay::placed).count(),
        seconds(sum(course.waits().all().values().stream().map(Wait::length).toList())),
        course.waits().all().values().stream().filter(Wait::open).count(),
        seconds(
            sum(
                course.shortages().services().stream()
                    .map(id -> course.shortages().of(id).length())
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

  private record Way(NodeId was, NodeId would) {}

  private List<Moved> moved(Slot slot) {
    Map<Way, Duration> times = new HashMap<>();
    for (Stay before : was.stays().of(slot)) {
      for (Stay after : would.stays().of(slot)) {
        if (!before.node().equals(after.node())) {
          times.merge(new Way(before.node(), after.node()), overlap(before, after), Duration::plus);
        }
      }
    }
    return times.entrySet().stream()
        .filter(each -> isLong(each.getValue()))
        .map(
            each ->
                new Moved(
                    names.slot(slot),
                    names.node(each.getKey().was()),
                    names.node(each.getKey().would()),
                    seconds(each.getValue())))
        .toList();
  }

  private static Duration overlap(Stay a, Stay b) {
    Instant from = a.from().isAfter(b.from()) ? a.from() : b.from();
    Instant until = a.until().isBefore(b.until()) ? a.until() : b.until();
    return until.isAfter(from) ? Duration.between(from, until) : Duration.ZERO;
  }

  /** Returns the slots whose wait for a node differs in length or never ends, sorted by name. */
  List<Waiting> waits() {
    Set<Slot> slots = new HashSet<>(was.waits().all().keySet());
    slots.addAll(would.waits().all().keySet());
    List<Waiting> waits = new ArrayList<>();
    for (Slot slot : slots) {
      Wait before = was.waits().of(slot);
      Wait after = would.waits().of(slot);
      if (after.open() || isLong(after.length().minus(before.length()))) {
        waits.add(
            new Waiting(
                names.slot(slot),
                seconds(before.length()),
                seconds(after.length()),
                after.equals(Wait.NONE) ? before.reason() : after.reason(),
                after.open()));
      }
    }
    waits.sort(Comparator.comparing(Waiting::task));
    return waits;
  }

  /** Returns the services whose time with too few running tasks differs, sorted by name. */
  List<Report.Shortage> shortages() {
    Set<ServiceId> services = new HashSet<>(was.shortages().services());
    services.addAll(would.shortages().services());
    List<Report.Shortage> all = new ArrayList<>();
    for (ServiceId id : services) {
      Shortage before = was.shortages().of(id);
      Shortage after = would.shortages().of(id);
      if (isLong(after.length().minus(before.length()))) {
        all.add(
            new Report.Shortage(
                names.service(id),
                seconds(before.length()),
                seconds(after.length()),
                after.most()));
      }
    }
    all.sort(Comparator.comparing(Report.Shortage::service));
    return all;
  }

  /** Returns the peak reservations of the nodes that exist after either run, sorted by name. */
  List<Load> loads() {
    Map<NodeId, Versioned<Node>> nodes = new HashMap<>(was.last().nodes());
    nodes.putAll(would.last().nodes());
    return nodes.entrySet().stream()
        .map(node -> load(node.getKey(), capacity(node.getValue().value())))
        .sorted(Comparator.comparing(Load::node))
        .toList();
  }

  private Load load(NodeId id, Reserved capacity) {
    Reserved before = was.reservations().peak(id);
    Reserved after = would.reservations().peak(id);
    return new Load(
        names.node(id),
        capacity.nanoCpus(),
        capacity.memory(),
        before.nanoCpus(),
        after.nanoCpus(),
        before.memory(),
        after.memory());
  }

  private static Reserved capacity(Node node) {
    Resources resources = node.description() == null ? null : node.description().resources();
    return resources == null
        ? Reserved.NONE
        : new Reserved(resources.nanoCpus(), resources.memoryBytes());
  }

  private static boolean isLong(Duration difference) {
    return difference.abs().compareTo(SHORTEST) >= 0;
  }

  private static double seconds(Duration duration) {
    return duration.toMillis() / 1000.0;
  }
}
