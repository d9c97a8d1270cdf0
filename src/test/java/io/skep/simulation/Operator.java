package io.skep.simulation;

import io.skep.audit.undo.UndoPlan;
import io.skep.automation.Rebalancing;
import io.skep.entity.CommandResult;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.service.ServiceCommand.UpdateService;
import io.skep.entity.service.ServiceEvent;
import io.skep.model.EntityKind;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.display.SecretMasking;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.UpdateStatus;
import io.skep.orchestrator.ForecastBudget;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** A user who changes services by other commands than a deploy. */
final class Operator {
  private final SimulatedSwarm swarm;
  private final Deployments deployments;
  private final Consumer<Situation> reached;
  private final Chance chance;
  private final Map<ServiceId, List<ServiceSpec>> revisions = new HashMap<>();
  private final List<Change> changes = new ArrayList<>();

  private record Change(SwarmView before, LoggedEvent event) {}

  Operator(SimulatedSwarm swarm, Deployments deployments, Consumer<Situation> reached) {
    this.swarm = swarm;
    this.deployments = deployments;
    this.reached = reached;
    this.chance = swarm.chance();
  }

  /** Remembers what can be returned to, or undone. */
  void event(SwarmView before, SwarmView after, LoggedEvent logged) {
    if (logged.kind() != EntityKind.SERVICE
        || logged.recorded().event() instanceof ServiceEvent.UpdateStatusChanged) {
      return;
    }
    ServiceId id = new ServiceId(logged.id());
    changes.add(new Change(before, logged));
    List<ServiceSpec> specs = revisions.computeIfAbsent(id, first -> new ArrayList<>());
    after
        .service(id)
        .filter(entry -> entry.value().revision() > specs.size())
        .ifPresent(entry -> specs.add(entry.value().spec()));
    if (logged.recorded().event() instanceof ServiceEvent.ServiceRolledBack) {
      deployments.touched(id);
    }
  }

  /** Scales a service, in some cases to 0 or beyond its limits. */
  void scale(ServiceId id) {
    Service read = service(id);
    long replicas = chance.below(3) == 0 ? 0 : chance.below(9);
    if (read.spec().replicas().isEmpty() || !edit(id, spec -> StackFile.scaled(spec, replicas))) {
      return;
    }
    if (ChangeLaws.isAutoscaled(read.spec())
        && !read.spec().replicas().equals(Optional.of(replicas))) {
      ServiceSpec is = service(id).spec();
      Laws.hold(
          "a user's replicas hold within the limits, and so does 0",
          is.replicas().equals(Optional.of(ChangeLaws.within(is, replicas))),
          replicas,
          is);
      if (replicas == 0) {
        reached.accept(Situation.SCALED_TO_ZERO);
      }
    }
  }

  void force(ServiceId id) {
    edit(id, spec -> StackFile.forcing(spec, spec.taskTemplate().forceUpdate() + 1));
  }

  void changeImage(ServiceId id) {
    String image = deployments.file(id).withImage(chance).specs().image();
    edit(id, spec -> spec.withImage(image));
  }

  /** Adds, changes and removes labels of automation. */
  void relabel(ServiceId id) {
    edit(
        id,
        spec ->
            StackFile.labeled(
                spec, chance.below(4) == 0 ? Map.of() : StackFile.labels(spec, chance)));
  }

  /** Sends the spec back as it is, which resumes a paused update. */
  void touch(ServiceId id) {
    edit(id, UnaryOperator.identity());
  }

  /** Reads a service, may take its time, and sends a changed spec; returns whether it was taken. */
  private boolean edit(ServiceId id, UnaryOperator<ServiceSpec> how) {
    Service read = service(id);
    hesitate();
    boolean stale = service(id).revision() != read.revision();
    var update =
        new UpdateService(
            how.apply(read.spec()), read.revision(), null, UpdateService.Source.EDITED);
    boolean done = give(id, update, "edit");
    if (done) {
      deployments.touched(id);
    }
    if (done && stale) {
      reached.accept(Situation.EDIT_ACROSS_AUTOMATION);
    }
    return done;
  }

  private void hesitate() {
    swarm.run(chance.millis(chance.any(0, 8000)));
  }

  void rollBack(ServiceId id) {
    long revision = service(id).revision();
    hesitate();
    give(id, new ServiceCommand.RollBackService(revision, goingBack()), "rollback");
  }

  /** Returns to any earlier revision. */
  void revert(ServiceId id) {
    List<ServiceSpec> specs = revisions.get(id);
    int earlier = chance.below(specs.size());
    give(
        id,
        new ServiceCommand.RollBackToRevision(
            specs.get(earlier), earlier + 1, service(id).revision(), goingBack(), null),
        "revert");
  }

  private UpdateStatus goingBack() {
    return new UpdateStatus(
        "rollback_started", swarm.clock().instant(), null, "manually requested rollback");
  }

  void remove(ServiceId id) {
    give(id, new ServiceCommand.RemoveService(), "remove");
  }

  /** Rebalances all services, or only this one; returns those whose tasks move. */
  List<ServiceId> rebalance(ServiceId named) {
    List<ServiceId> moved = new ArrayList<>();
    boolean all = chance.below(4) > 0;
    for (ServiceId id : all ? new TreeSet<>(swarm.view().services().keySet()) : Set.of(named)) {
      if (Rebalancing.skipReason(swarm.view(), id, !all).isEmpty()) {
        Rebalancing.of(
                swarm.view(),
                id,
                swarm.user(),
                () -> new TaskId(swarm.newId()),
                ForecastBudget.UNTIMED)
            .filter(plan -> give(id, plan.command(), "rebalance"))
            .ifPresent(plan -> moved.add(id));
      }
    }
    return moved;
  }

  /** Undoes one of the last changes of services, be it a user's or an automatic one. */
  void undo() {
    if (changes.isEmpty()) {
      return;
    }
    Change change = changes.get(changes.size() - 1 - chance.below(Math.min(5, changes.size())));
    UndoPlan plan =
        UndoPlan.of(
            Stream.of(change.event()),
            index -> change.before(),
            swarm.view(),
            swarm.view(),
            SecretMasking.ON);
    if (plan.conflicts().isEmpty()) {
      plan.steps().forEach(this::take);
    }
  }

  private void take(UndoPlan.Step step) {
    ServiceId id = new ServiceId(step.id());
    reached.accept(Situation.UNDO);
    switch (step.action()) {
      case REMOVE -> remove(id);
      case UPDATE -> edit(id, present -> (ServiceSpec) step.spec());
      case CREATE -> {
        ServiceId anew = new ServiceId(swarm.newId());
        deployments.restored(id, anew);
        give(anew, new ServiceCommand.CreateService((ServiceSpec) step.spec()), "undo");
      }
    }
  }

  private Service service(ServiceId id) {
    return swarm.view().services().get(id).value();
  }

  private boolean give(ServiceId id, ServiceCommand command, String request) {
    return swarm.users().service(id, command, swarm.user(request)).toCompletableFuture().join()
        instanceof CommandResult.Done;
  }
}
