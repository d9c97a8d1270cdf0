package io.skep.orchestrator.deploy.draft;

import io.skep.entity.deployment.DeploymentCommand.FailDeployment;
import io.skep.entity.deployment.StackChanges;
import io.skep.entity.deployment.StackChanges.NewNetwork;
import io.skep.entity.deployment.StackChanges.PayloadStep;
import io.skep.model.DeploymentId;
import io.skep.model.Meta;
import io.skep.orchestrator.DeploymentOrder;
import io.skep.orchestrator.deploy.OrderSimulator;
import io.skep.orchestrator.deploy.SharedObjectSteps;
import io.skep.orchestrator.deploy.VolumeSteps;
import io.skep.state.SwarmView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Simulates the creation of a planned deployment's networks, secrets, configs and volumes. */
record SimulatedCreations(
    List<NewNetwork> networks, List<PayloadStep> payloads, List<StackChanges.NewVolume> volumes) {
  /** Returns the swarm's state with the objects added. Reports each rejection to the consumer. */
  SwarmView applyTo(SwarmView start, Meta meta, Consumer<String> problem) {
    // Skip label updates (from != null): permissions on existing objects need their current labels.
    StackChanges creations =
        new StackChanges(
            networks,
            payloads.stream().filter(step -> step.from() == null).toList(),
            List.of(),
            List.of(),
            volumes);
    SwarmView view = start;
    List<DeploymentOrder> orders =
        new ArrayList<>(SharedObjectSteps.beforeServices(view, creations, _ -> false));
    orders.addAll(new VolumeSteps(view, creations).orders());
    for (DeploymentOrder order : orders) {
      OrderSimulator.Result result =
          OrderSimulator.simulate(view, new DeploymentId("draft"), order, meta);
      view = result.view();
      if (Optional.ofNullable(result.refusal())
              .flatMap(why -> order.onRejection(why, false))
              .orElse(null)
          instanceof FailDeployment fail) {
        problem.accept(fail.failure().reason());
      }
    }
    return view;
  }
}
