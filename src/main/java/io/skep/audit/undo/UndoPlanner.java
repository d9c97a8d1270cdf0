package io.skep.audit.undo;

import io.skep.audit.undo.UndoPlan.Action;
import io.skep.audit.undo.UndoPlan.Step;
import io.skep.model.EntityKind;
import io.skep.model.spec.RebalanceLabel;
import io.skep.model.spec.ServiceSpec;
import io.skep.state.LoggedEvent;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Goes through the events from the last to the first, and keeps what each object must become. */
final class UndoPlanner {
  /** An object with the spec that it must have; null if it must not exist. */
  private record Target(EntityKind kind, String id, String name, @Nullable Record spec) {
    Target with(@Nullable Record other) {
      return new Target(kind, id, name, other);
    }

    @Override
    public String toString() {
      return kind + " " + name;
    }
  }

  private final Specs now;
  private final Map<String, Target> targets = new LinkedHashMap<>();
  private final List<String> conflicts = new ArrayList<>();

  UndoPlanner(Specs now) {
    this.now = now;
  }

  void takeBack(LoggedEvent event, Specs earlier, Specs later) {
    EntityKind kind = event.kind();
    String id = event.id();
    Record old = earlier.spec(kind, id);
    Record changed = later.spec(kind, id);
    if (Specs.same(old, changed)) {
      return;
    }
    Target known = targets.get(event.persistenceId());
    String name = Specs.name(changed == null ? old : changed).orElse(id);
    Target present = new Target(kind, id, name, known == null ? now.spec(kind, id) : known.spec());
    (changed == null ? beforeRemoval(present, old) : before(new Change(old, changed), present))
        .ifPresent(
            target -> {
              targets.remove(
                  event.persistenceId()); // The order is that of an object's first event.
              targets.put(event.persistenceId(), target);
            });
  }

  private Optional<Target> beforeRemoval(Target object, @Nullable Record old) {
    if (object.kind() == EntityKind.NODE) {
      return conflict(object + " was removed; only the node itself can join again");
    }
    return object.kind() == EntityKind.SECRET || object.kind() == EntityKind.CONFIG
        ? conflict(object + " was removed, and its content destroyed; create it again")
        : Optional.of(object.with(old));
  }

  private Optional<Target> before(Change made, Target object) {
    Record present = object.spec();
    if (present == null) {
      return made.old() == null ? Optional.empty() : conflict(object + " was removed since");
    }
    Change change = made.after(present);
    Record old = change.old();
    if (old == null) {
      return Specs.same(present, change.changed())
          ? Optional.of(object.with(null))
          : conflict(object + " was changed since: " + Specs.words(change.changed(), present));
    }
    SpecMerge merge = new SpecMerge();
    Record merged = merge.without(present, old, change.changed());
    merge.conflicts().forEach(path -> conflicts.add(object + " has another " + path + " since"));
    return Optional.of(object.with(merged));
  }

  private Optional<Target> conflict(String words) {
    conflicts.add(words);
    return Optional.empty();
  }

  UndoPlan plan() {
    List<Step> steps = new ArrayList<>();
    targets.values().forEach(target -> step(target).ifPresent(steps::add));
    return new UndoPlan(steps, conflicts);
  }

  private Optional<Step> step(Target target) {
    Specs.Held present = now.of(target.kind(), target.id()).orElse(null);
    if (target.spec() == null) {
      return present == null ? Optional.empty() : step(Action.REMOVE, target, 0, "");
    }
    Record spec = Change.settled(target.spec());
    if (present != null) {
      return Specs.same(present.spec(), target.spec()) || Specs.same(present.spec(), spec)
          ? Optional.empty()
          : step(
              Action.UPDATE,
              target.with(spec),
              present.version(),
              Specs.words(present.spec(), spec));
    }
    if (now.idOf(target.kind(), target.name()).isPresent()) {
      conflicts.add(target + " was removed, and another one has its name since");
      return Optional.empty();
    }
    Record fresh = spec instanceof ServiceSpec service ? renewed(service, target) : spec;
    return step(Action.CREATE, target.with(fresh), 0, "");
  }

  private static Optional<Step> step(Action action, Target target, long version, String words) {
    return Optional.of(
        new Step(action, target.kind(), target.id(), target.name(), target.spec(), version, words));
  }

  /**
   * Lets a service use the secrets or configs that now have the names of those that it had, as
   * removed ones get a new id when somebody creates them again. The mark of a rebalance counts the
   * revisions of the old service, and is dropped.
   */
  private ServiceSpec renewed(ServiceSpec spec, Target service) {
    return spec.withoutLabel(RebalanceLabel.LABEL)
        .withPayloadIds(
            (id, name) -> renewed(EntityKind.SECRET, id, name, service),
            (id, name) -> renewed(EntityKind.CONFIG, id, name, service));
  }

  private String renewed(EntityKind kind, String id, String name, Target service) {
    Optional<String> found = now.of(kind, id).isPresent() ? Optional.of(id) : now.idOf(kind, name);
    if (found.isEmpty()) {
      conflicts.add(service + " needs " + kind + " " + name + ", which is gone");
    }
    return found.orElse(id);
  }
}
