package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.audit.undo.UndoPlan;
import io.skep.entity.node.Node;
import io.skep.model.EntityKind;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.display.SecretMasking;
import io.skep.model.spec.ServiceSpec;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.testdata.FinishedLog;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Holds the plans of {@code skep undo} against the specs that the swarm had. */
final class UndoWitness {
  private static final int SAMPLES = 6;

  /**
   * A part of a spec that users change by itself.
   *
   * @param whole whether two changes of it always contradict each other
   */
  private record Part(String name, Function<ServiceSpec, Object> of, boolean whole) {}

  private static final List<Part> PARTS =
      List.of(
          new Part("image", ServiceSpec::image, true),
          new Part("mode", ServiceSpec::mode, true),
          new Part("force", spec -> spec.taskTemplate().forceUpdate(), true),
          new Part("placement", spec -> spec.taskTemplate().placement(), false),
          new Part("restart", spec -> spec.taskTemplate().restartPolicy(), false),
          new Part("update", ServiceSpec::updateConfig, false));

  private final Past past;
  private final FinishedLog log;

  UndoWitness(Past past, FinishedLog log) {
    this.past = past;
    this.log = log;
  }

  /** Undoes random changes: at once, after later ones, and all of a period together. */
  void check(RandomGenerator random) {
    List<Long> changes =
        past.events().stream()
            .map(LoggedEvent::index)
            .filter(index -> index > log.horizon() && isChange(index))
            .toList();
    for (int i = 0; i < SAMPLES && !changes.isEmpty(); i++) {
      int first = random.nextInt(changes.size());
      int last = Math.min(changes.size() - 1, first + random.nextInt(12));
      checkTogether(changes.subList(first, first + 1));
      checkTogether(changes.subList(first, last + 1));
      checkLater(changes.get(first), past.after(changes.get(last)));
    }
  }

  /** Whether the event gave a service another spec or none, or changed that of a node. */
  private boolean isChange(long index) {
    String id = past.event(index).id();
    SwarmView before = past.before(index);
    SwarmView after = past.after(index);
    Node was = Past.node(before, new NodeId(id));
    Node is = Past.node(after, new NodeId(id));
    return (was != null && is != null)
        ? !was.spec().equals(is.spec())
        : !Objects.equals(spec(before, id), spec(after, id));
  }

  private static @Nullable ServiceSpec spec(SwarmView view, String id) {
    return view.service(new ServiceId(id)).map(it -> it.value().spec()).orElse(null);
  }

  private UndoPlan plan(List<Long> changes, SwarmView now) {
    return UndoPlan.of(
        changes.reversed().stream().map(index -> log.history().get(index).orElseThrow()),
        index -> log.history().viewBefore(log.view(), index),
        now,
        now,
        SecretMasking.ON);
  }

  /** After the steps for all changes of a period, all specs are as they were before it. */
  private void checkTogether(List<Long> changes) {
    SwarmView before = past.before(changes.getFirst());
    SwarmView now = past.after(changes.getLast());
    UndoPlan plan = plan(changes, now);
    Map<String, Record> services = services(now);
    Map<NodeId, Record> nodes = new HashMap<>();
    now.nodes().forEach((id, node) -> nodes.put(id, node.value().spec()));
    for (UndoPlan.Step step : plan.steps()) {
      if (step.kind() == EntityKind.NODE) {
        nodes.put(new NodeId(step.id()), step.spec());
      } else {
        Record replaced =
            step.action() == UndoPlan.Action.REMOVE
                ? services.remove(step.name())
                : services.put(step.name(), step.spec());
        assertThat(replaced == null)
            .as("the name is free for %s", step)
            .isEqualTo(step.action() == UndoPlan.Action.CREATE);
      }
    }
    assertThat(services).as("the services after undoing %s", changes).isEqualTo(services(before));
    before
        .nodes()
        .forEach(
            (id, node) ->
                assertThat(nodes.getOrDefault(id, node.value().spec()))
                    .as("node %s after undoing %s", id, changes)
                    .isEqualTo(node.value().spec()));
    boolean lacksNode =
        changes.stream()
            .map(past::event)
            .anyMatch(
                it -> it.kind() == EntityKind.NODE && now.node(new NodeId(it.id())).isEmpty());
    assertThat(plan.conflicts().isEmpty())
        .as("%s of %s", plan.conflicts(), changes)
        .isEqualTo(!lacksNode);
  }

  private static Map<String, Record> services(SwarmView view) {
    Map<String, Record> specs = new TreeMap<>();
    view.services().values().forEach(it -> specs.put(it.value().name(), it.value().spec()));
    return specs;
  }

  /**
   * An update is taken back part by part. Later changes stay, and are conflicts if they overlap.
   */
  private void checkLater(long change, SwarmView now) {
    String id = past.event(change).id();
    ServiceSpec old = spec(past.before(change), id);
    ServiceSpec changed = spec(past.after(change), id);
    ServiceSpec present = spec(now, id);
    if (old == null || changed == null) {
      return;
    }
    UndoPlan plan = plan(List.of(change), now);
    String what = "undoing %d after event %d".formatted(change, now.index());
    if (present == null) {
      assertThat(plan.steps()).as(what).isEmpty();
      assertThat(plan.conflicts())
          .as(what)
          .containsExactly("service " + old.name() + " was removed since");
      return;
    }
    ServiceSpec result =
        plan.steps().isEmpty() ? present : (ServiceSpec) plan.steps().getFirst().spec();
    List<Part> contested = new ArrayList<>();
    for (Part part : PARTS) {
      Object was = part.of().apply(old);
      Object became = part.of().apply(changed);
      Object is = part.of().apply(present);
      if (!Objects.equals(was, became) && !Objects.equals(is, was) && !Objects.equals(is, became)) {
        contested.add(part);
      }
      if (part.whole() || !contested.contains(part)) {
        assertThat(part.of().apply(result))
            .as("%s after %s", part.name(), what)
            .isEqualTo(Objects.equals(is, became) ? was : is);
      }
    }
    if (contested.isEmpty()) {
      assertThat(plan.conflicts()).as(what).isEmpty();
    } else if (contested.stream().anyMatch(Part::whole)) {
      assertThat(plan.conflicts()).as(what).isNotEmpty();
    }
  }
}
