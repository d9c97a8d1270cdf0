package io.skep.audit.undo;

import io.skep.audit.difference.Difference;
import io.skep.audit.difference.Differences;
import io.skep.audit.undo.UndoPlan.Action;
import io.skep.audit.undo.UndoPlan.Step;
import io.skep.model.EntityKind;
import io.skep.model.display.SecretMasking;
import io.skep.model.spec.PayloadSpec;
import io.skep.model.spec.RebalanceLabel;
import io.skep.model.spec.Schedule;
import io.skep.model.spec.ServiceSpec;
import io.skep.state.LoggedEvent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Builds an {@link UndoPlan} by reverting events, newest first, on each object's spec. */
final class UndoPlanner {
  /** An object with its desired spec, which is null if the object must not exist. */
  private record Target(EntityKind kind, String id, String name, @Nullable Record spec) {
    Target with(@Nullable Record other) {
      return new Target(kind, id, name, other);
    }

    @Override
    public String toString() {
      return kind + " " + name;
    }
  }

  private final SpecLookup current;
  private final SpecLookup readableByClient;
  private final SecretMasking masking;
  private final References references = new References();
  private final List<String> notes = new ArrayList<>();
  private final Map<String, Target> targets = new LinkedHashMap<>();
  private final List<String> conflicts = new ArrayList<>();

  UndoPlanner(SpecLookup current, SpecLookup readableByClient, SecretMasking masking) {
    this.current = current;
    this.readableByClient = readableByClient;
    this.masking = masking;
  }

  void revert(LoggedEvent event, SpecLookup specsBefore, SpecLookup specsAfter) {
    EntityKind kind = event.kind();
    String id = event.id();
    Record before = specsBefore.spec(kind, id);
    Record after = specsAfter.spec(kind, id);
    if (SpecLookup.same(before, after)) {
      return;
    }
    Target planned = targets.get(event.persistenceId());
    String name = SpecLookup.name(after == null ? before : after).orElse(id);
    if (current.find(kind, id).isPresent() && readableByClient.find(kind, id).isEmpty()) {
      conflicts.add(kind + " " + name + " was changed since, and you may not read it");
      return;
    }
    if (before instanceof ServiceSpec service) {
      references.remember(service, specsBefore);
    }
    Target target =
        new Target(kind, id, name, planned == null ? current.spec(kind, id) : planned.spec());
    (after == null
            ? revertRemoval(target, before)
            : revertChange(new SpecChange(before, after), target))
        .ifPresent(
            reverted -> {
              targets.remove(
                  // Re-insert, so that objects are ordered by their oldest event.
                  event.persistenceId());
              targets.put(event.persistenceId(), reverted);
            });
  }

  private Optional<Target> revertRemoval(Target object, @Nullable Record before) {
    if (object.kind() == EntityKind.NODE) {
      return conflict(object + " was removed; only the node itself can join again");
    }
    return Optional.of(object.with(before));
  }

  private Optional<Target> revertChange(SpecChange logged, Target object) {
    Record currentSpec = object.spec();
    if (currentSpec == null) {
      return logged.oldSpec() == null ? Optional.empty() : conflict(object + " was removed since");
    }
    // so that autoscaling and the like cause no conflict
    SpecChange change = logged.rebasedOnto(currentSpec);
    Record before = change.oldSpec(); // changed() is the spec after the event
    if (before == null) {
      return SpecLookup.same(currentSpec, change.newSpec())
          ? Optional.of(object.with(null))
          : conflict(
              object
                  + " was changed since: "
                  + Difference.summary(differences(change.newSpec(), currentSpec)));
    }
    SpecMerge merge = new SpecMerge();
    Record merged = merge.revert(currentSpec, before, change.newSpec());
    merge.conflicts().forEach(path -> conflicts.add(object + " has another " + path + " since"));
    return Optional.of(object.with(merged));
  }

  private Optional<Target> conflict(String message) {
    conflicts.add(message);
    return Optional.empty();
  }

  private List<Difference> differences(Record from, Record to) {
    UnaryOperator<String> networks =
        id ->
            SpecLookup.name(current.spec(EntityKind.NETWORK, id))
                .orElseGet(() -> references.nameOrId(id));
    return new Differences(networks, masking).between(from, to);
  }

  UndoPlan plan() {
    // Do not remove a secret or config that replaced a removed one, as its content is needed.
    for (Target target : List.copyOf(targets.values())) {
      if (target.spec() instanceof PayloadSpec // a secret or config
          && current.find(target.kind(), target.id()).isEmpty()) {
        current
            .idByName(target.kind(), target.name())
            .ifPresent(id -> targets.remove(target.kind().persistenceId(id)));
      }
    }
    List<Step> steps = new ArrayList<>();
    targets.values().forEach(target -> step(target).ifPresent(steps::add));
    for (Step step : steps) {
      if (step.action() == Action.CREATE && step.spec() instanceof ServiceSpec spec) {
        Schedule.of(spec)
            .flatMap(Schedule::warning)
            .ifPresent(warning -> notes.add("service " + step.name() + ": " + warning));
      }
    }
    return new UndoPlan(inStackOrder(steps), conflicts, notes);
  }

  /**
   * Sorts steps as {@code docker stack} sends its requests, so that the history recognizes them as
   * one stack command, which can be undone as a whole. Keeps the order if a network is replaced,
   * because the new one may need the name or subnet of the old one, and must wait for its removal.
   */
  private static List<Step> inStackOrder(List<Step> steps) {
    boolean replacesNetwork =
        steps.stream()
                .filter(step -> step.kind() == EntityKind.NETWORK)
                .map(Step::action)
                .distinct()
                .count()
            > 1;
    return replacesNetwork
        ? steps
        : steps.stream()
            .sorted(
                Comparator.comparingInt(
                    step -> StackRequest.sendOrder(step.kind(), step.action() == Action.REMOVE)))
            .toList();
  }

  private Optional<Step> step(Target target) {
    SpecLookup.VersionedSpec existing = current.find(target.kind(), target.id()).orElse(null);
    Record desired = target.spec();
    if (desired == null) {
      return existing == null ? Optional.empty() : step(Action.REMOVE, target, 0, List.of());
    }
    if (existing == null) {
      return createStep(target, SpecChange.normalized(desired));
    }
    if (SpecLookup.same(existing.spec(), desired)) {
      return Optional.empty();
    }
    Record spec = withCurrentIds(SpecChange.normalized(desired), target);
    return SpecLookup.same(existing.spec(), spec)
        ? Optional.empty()
        : step(
            Action.UPDATE,
            target.with(spec),
            existing.version(),
            differences(existing.spec(), spec));
  }

  private Optional<Step> createStep(Target target, Record spec) {
    Optional<String> existingId = idWithName(target.kind(), target.name());
    if (existingId.isPresent()) {
      if (readableByClient.find(target.kind(), existingId.get()).isPresent()) {
        notes.add(target + " exists again, and stays as it is");
      } else {
        conflicts.add(target + " was removed, and another one has its name since");
      }
      return Optional.empty();
    }
    if (spec instanceof PayloadSpec payload
        && !(target.kind() == EntityKind.SECRET && payload.hasDriver())) {
      conflicts.add(
          target
              + " was removed, and its content destroyed; create it again: "
              + References.createCommand(target.kind(), target.name(), spec, masking));
      return Optional.empty();
    }
    // Drop the label that marks tasks to be rebalanced: it names a revision of the old service.
    Record fresh =
        spec instanceof ServiceSpec service ? service.withoutLabel(RebalanceLabel.LABEL) : spec;
    return step(Action.CREATE, target.with(withCurrentIds(fresh, target)), 0, List.of());
  }

  /** Returns the ID of the current object with this name, unless the plan removes it. */
  private Optional<String> idWithName(EntityKind kind, String name) {
    return current
        .idByName(kind, name)
        .filter(
            id -> {
              Target planned = targets.get(kind.persistenceId(id));
              return planned == null || planned.spec() != null;
            });
  }

  private static Optional<Step> step(
      Action action, Target target, long version, List<Difference> differences) {
    return Optional.of(
        new Step(
            action,
            target.kind(),
            target.id(),
            target.name(),
            target.spec(),
            version,
            differences));
  }

  /**
   * Points a service's references at the networks, secrets and configs that currently have the same
   * names, because a re-created object gets a new ID.
   */
  private Record withCurrentIds(Record spec, Target target) {
    return spec instanceof ServiceSpec service
        ? references.mapIds(service, (kind, id, name) -> currentId(kind, id, name, target))
        : spec;
  }

  private String currentId(EntityKind kind, String id, String name, Target service) {
    boolean isNetwork = kind == EntityKind.NETWORK;
    if (current.find(kind, id).isPresent() || (isNetwork && references.spec(id) == null)) {
      return id;
    }
    Optional<String> found = idWithName(kind, name);
    // An object that the plan should restore has its own step or conflict.
    if (found.isEmpty() && !targets.containsKey(kind.persistenceId(id))) {
      conflicts.add(
          "%s needs %s %s, which is gone; %s"
              .formatted(
                  service,
                  kind,
                  name,
                  isNetwork
                      ? "undo its removal too"
                      : "create it again: "
                          + References.createCommand(kind, name, references.spec(id), masking)));
    }
    return found.orElse(id);
  }
}
