package io.skep.simulation;

import io.skep.entity.CommandResult;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.service.ServiceCommand.UpdateService;
import io.skep.model.ServiceId;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Deploys stack files as Docker's client does, and checks that an unchanged one has no effect. */
final class Deployments {
  private final SimulatedSwarm swarm;
  private final Surroundings surroundings;
  private final Consumer<Situation> reached;
  private final Map<ServiceId, StackFile> files = new HashMap<>();

  /** The services that only automation has changed since their last deploy. */
  private final Map<ServiceId, ServiceSpec> untouched = new HashMap<>();

  private final Set<ServiceId> inOldFormat = new HashSet<>();

  Deployments(SimulatedSwarm swarm, Surroundings surroundings, Consumer<Situation> reached) {
    this.swarm = swarm;
    this.surroundings = surroundings;
    this.reached = reached;
  }

  /** Returns the file of the last deploy. */
  StackFile file(ServiceId id) {
    return files.get(id);
  }

  /** Notes that a user has changed a service in another way, or that it was rolled back. */
  void touched(ServiceId id) {
    untouched.remove(id);
  }

  /** Notes that a removed service is back, with another id. */
  void restored(ServiceId removed, ServiceId id) {
    files.put(id, files.get(removed));
  }

  void create(StackFile file) {
    ServiceId id = new ServiceId(swarm.newId());
    if (give(id, new ServiceCommand.CreateService(sent(file, 0)))) {
      deployed(id, file);
    }
  }

  /** Deploys a file; returns whether that was accepted. */
  boolean deploy(ServiceId id, StackFile file) {
    Service before = service(id);
    ServiceSpec spec = sent(file, before.spec().taskTemplate().forceUpdate());
    boolean unchanged =
        untouched.containsKey(id)
            && file.equals(files.get(id))
            && (!spec.image().contains("@") || spec.image().equals(before.spec().image()));
    int events = swarm.log().size();
    boolean done = give(id, new UpdateService(spec, before.revision(), null));
    // Format 2 cannot store what only notes a file's replicas, so the first deploy after it does.
    boolean notes =
        inOldFormat.contains(id)
            && swarm.view().storageFormat() > 2
            && service(id).revision() == before.revision();
    if (unchanged && ChangeLaws.isAutomated(spec) && !(done && notes)) {
      Laws.hold(
          "deploying an unchanged stack changes nothing",
          done && swarm.log().size() == events,
          file,
          "over",
          before);
      count(id, untouched.get(id), before.spec());
    } else if (done) {
      deployed(id, file);
    }
    return done;
  }

  private void count(ServiceId id, ServiceSpec deployed, ServiceSpec now) {
    if (!deployed.replicas().equals(now.replicas())) {
      reached.accept(Situation.UNCHANGED_DEPLOY_AFTER_SCALING);
    }
    if (!deployed.image().equals(now.image())) {
      reached.accept(Situation.UNCHANGED_DEPLOY_AFTER_NEW_DIGEST);
    }
    if (Timetable.of(now).isPresent()
        && swarm.view().tasksOf(id).stream()
            .anyMatch(
                task -> swarm.view().tasks().get(task).value().state() == TaskState.RUNNING)) {
      reached.accept(Situation.UNCHANGED_DEPLOY_DURING_RUN);
    }
  }

  private void deployed(ServiceId id, StackFile file) {
    ServiceSpec spec = service(id).spec();
    files.put(id, file);
    untouched.put(id, spec);
    var _ = swarm.view().storageFormat() > 2 ? inOldFormat.remove(id) : inOldFormat.add(id);
    Long named = file.replicas();
    if (named != null && ChangeLaws.isAutoscaled(spec) && ChangeLaws.within(spec, named) != named) {
      reached.accept(Situation.REPLICAS_ASKED_BEYOND_LIMITS);
    }
  }

  /** The client keeps the counter of forced updates, and may ask the registry for the digest. */
  private ServiceSpec sent(StackFile file, long forced) {
    ServiceSpec spec = StackFile.forcing(file.spec(), forced);
    return swarm.chance().half() ? spec : spec.withImage(surroundings.resolve(spec.image()));
  }

  private Service service(ServiceId id) {
    return swarm.view().services().get(id).value();
  }

  private boolean give(ServiceId id, ServiceCommand command) {
    return swarm.users().service(id, command, swarm.user("deploy")).toCompletableFuture().join()
        instanceof CommandResult.Done;
  }
}
