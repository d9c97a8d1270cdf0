package io.skep.orchestrator.deploy.draft;

import io.skep.entity.deployment.DeploymentCommand.FailDeployment;
import io.skep.entity.deployment.StackChanges;
import io.skep.entity.deployment.StackChanges.NewNetwork;
import io.skep.entity.deployment.StackChanges.PayloadStep;
import io.skep.model.DeploymentId;
import io.skep.model.Meta;
import io.skep.orchestrator.DeploymentAction;
import io.skep.orchestrator.deploy.ActionSimulator;
import io.skep.orchestrator.deploy.SharedObjectSteps;
import io.skep.orchestrator.deploy.VolumeSteps;
import io.skep.state.SwarmView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Simulates the creation of a planned deployment's networks, secrets, configs and volumes. */
record SimulatedCreations(
    List<NewNetwork> networks,
    List<PayloadStep> secretsAndConfigs,
    List<StackChanges.NewVolume> volumes) {
  /** Returns the swarm's state with the objects added. Reports each rejection to the consumer. */
  SwarmView applyTo(SwarmView start, Meta meta, Consumer<String> onProblem) {
    // Skip label updates (from != null): permissions on existing objects need their current labels.
    StackChanges creations =
        new StackChanges(
            networks,
            secretsAndConfigs.stream().filter(step -> step.from() == null).toList(),
            List.of(),
            List.of(),
            volumes);
    SwarmView view = start;
    List<DeploymentAction> actions =
        new ArrayList<>(SharedObjectSteps.beforeServices(view, creations, _ -> false));
    actions.addAll(new VolumeSteps(view, creations).createActions());
    for (DeploymentAction action : actions) {
      ActionSimulator.Result result =
          ActionSimulator.simulate(view, new DeploymentId("draft"), action, meta);
      view = result.view();
      if (Optional.ofNullable(result.rejection())
              .flatMap(why -> action.onRejection(why, false))
              .orElse(null)
          instanceof FailDeployment fail) {
        onProblem.accept(fail.failure().reason());
      }
    }
    return view;
  }
}
