package io.skep.audit.undo;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.audit.history.SpecDiff;
import io.skep.model.EntityKind;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/**
 * The steps that take back what some events changed. Whatever else has changed since is kept.
 *
 * @param steps in the order in which they must be done
 * @param conflicts what cannot be taken back, and why
 */
public record UndoPlan(List<Step> steps, List<String> conflicts) {

  public UndoPlan {
    steps = List.copyOf(steps);
    conflicts = List.copyOf(conflicts);
  }

  /** What must be done to an object. */
  public enum Action {
    CREATE,
    UPDATE,
    REMOVE
  }

  /**
   * What must be done to one object.
   *
   * @param id the object's id; for a removed object, the one that it had
   * @param spec what it must have; missing if it must be removed
   * @param version the version that an update must name; 0 for other actions
   * @param changed the changes, for users
   */
  public record Step(
      Action action,
      EntityKind kind,
      String id,
      String name,
      JsonNode spec,
      long version,
      String changed) {}

  /**
   * Plans it.
   *
   * @param events the events to take back, the newest first
   * @param before returns the view before the event with an index
   * @param now the present view
   */
  public static UndoPlan of(
      Stream<LoggedEvent> events, LongFunction<SwarmView> before, SwarmView now) {
    Planner planner = new Planner(new Specs(now));
    events.forEachOrdered(
        event -> {
          SwarmView earlier = before.apply(event.index());
          planner.takeBack(event, new Specs(earlier), new Specs(earlier.apply(event)));
        });
    return planner.plan();
  }

  /** Goes through the events from the last to the first. */
  private static final class Planner {
    private record Target(EntityKind kind, String id, JsonNode spec) {}

    private final Specs now;
    private final Map<String, Target> targets = new LinkedHashMap<>();
    private final Map<String, String> names = new HashMap<>();
    private final List<String> conflicts = new ArrayList<>();

    Planner(Specs now) {
      this.now = now;
    }

    void takeBack(LoggedEvent event, Specs earlier, Specs later) {
      EntityKind kind = event.kind();
      String id = event.id();
      JsonNode old = earlier.json(kind, id);
      JsonNode changed = later.json(kind, id);
      if (old.equals(changed)) {
        return;
      }
      String name = name(changed.isMissingNode() ? old : changed, id);
      names.put(event.persistenceId(), name);
      Target target = targets.get(event.persistenceId());
      JsonNode present = target == null ? now.json(kind, id) : target.spec();
      String object = kind + " " + name;
      if (changed.isMissingNode()) {
        if (kind == EntityKind.NODE) {
          conflicts.add(object + " was removed; only the node itself can join again");
          return;
        }
        if (kind == EntityKind.SECRET || kind == EntityKind.CONFIG) {
          conflicts.add(object + " was removed, and its content destroyed; create it again");
          return;
        }
        present = old;
      } else if (present.isMissingNode()) {
        if (!old.isMissingNode()) {
          conflicts.add(object + " was removed since");
        }
        return;
      } else if (old.isMissingNode() && !present.equals(changed)) {
        conflicts.add(object + " was changed since: " + SpecDiff.words(changed, present));
        return;
      } else if (old.isMissingNode()) {
        present = old;
      } else {
        SpecMerge merge = new SpecMerge();
        present = merge.without(present, old, changed);
        merge
            .conflicts()
            .forEach(path -> conflicts.add(object + " has another " + path + " since"));
      }
      targets.remove(event.persistenceId()); // The order is that of an object's first event.
      targets.put(event.persistenceId(), new Target(kind, id, present));
    }

    private static String name(JsonNode spec, String id) {
      String name = spec.path("Name").asText();
      return name.isEmpty() ? id : name;
    }

    UndoPlan plan() {
      List<Step> steps = new ArrayList<>();
      targets.forEach(
          (key, target) -> {
            JsonNode present = now.json(target.kind(), target.id());
            if (!present.equals(target.spec())) {
              add(steps, target, present, names.getOrDefault(key, target.id()));
            }
          });
      return new UndoPlan(steps, conflicts);
    }

    /**
     * Lets a service use the secrets or configs that now have the names of those that it had, as
     * removed ones get a new id when somebody creates them again.
     */
    private void renew(JsonNode spec, String object, EntityKind kind, String word) {
      for (JsonNode used : spec.at("/TaskTemplate/ContainerSpec/" + word + "s")) {
        String name = used.path(word + "Name").asText();
        if (now.of(kind, used.path(word + "ID").asText()).isEmpty()
            && used instanceof ObjectNode reference) {
          now.idOf(kind, name)
              .ifPresentOrElse(
                  id -> reference.put(word + "ID", id),
                  () -> conflicts.add(object + " needs " + kind + " " + name + ", which is gone"));
        }
      }
    }

    private void add(List<Step> steps, Target target, JsonNode present, String name) {
      EntityKind kind = target.kind();
      String id = target.id();
      if (target.spec().isMissingNode()) {
        steps.add(new Step(Action.REMOVE, kind, id, name, target.spec(), 0, ""));
      } else if (!present.isMissingNode()) {
        long version = now.of(kind, id).map(Specs.Spec::version).orElse(0L);
        String words = SpecDiff.words(present, target.spec());
        steps.add(new Step(Action.UPDATE, kind, id, name, target.spec(), version, words));
      } else if (now.idOf(kind, name).isPresent()) {
        conflicts.add(kind + " " + name + " was removed, and another one has its name since");
      } else {
        JsonNode spec = target.spec().deepCopy();
        renew(spec, kind + " " + name, EntityKind.SECRET, "Secret");
        renew(spec, kind + " " + name, EntityKind.CONFIG, "Config");
        steps.add(new Step(Action.CREATE, kind, id, name, spec, 0, ""));
      }
    }
  }
}
