package io.skep.orchestrator.deploy;

import io.skep.entity.deployment.Deployment;
import io.skep.entity.deployment.ServiceStep;
import io.skep.model.DeploymentId;
import io.skep.model.NodeId;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.LocalVolumes;
import io.skep.model.spec.Placement;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.orchestrator.Eligibility;
import io.skep.state.Deployments;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.Optional;

/**
 * A deployment that is under way when a node is to be drained. The plan of the drain knows only the
 * tasks that exist, and not those which the deployment or its rollback will start.
 *
 * @param withData the services that it changes, and that would start without their data on the node
 */
public record DrainConflict(DeploymentId id, String stack, List<String> withData) {
  /** Returns one for each deployment under way. */
  public static List<DrainConflict> of(SwarmView view, NodeId node) {
    Deployments all = view.shared().deployments();
    return all.underWay().keySet().stream()
        .sorted()
        .map(
            id -> {
              Deployment deployment = all.get(id).orElseThrow();
              return new DrainConflict(
                  id,
                  deployment.spec().stack(),
                  deployment.changes().services().stream()
                      .filter(step -> step.specs().anyMatch(spec -> leaves(view, spec, node)))
                      .map(ServiceStep::name)
                      .toList());
            })
        .toList();
  }

  private static boolean leaves(SwarmView view, ServiceSpec spec, NodeId node) {
    DataPolicy policy = view.dataPolicy(spec);
    List<String> volumes =
        Optional.ofNullable(spec.taskTemplate()).map(LocalVolumes::of).orElse(List.of());
    return !(policy instanceof DataPolicy.Never || policy instanceof DataPolicy.Freely)
        && view.shared().homes().of(String.valueOf(spec.name())).values().stream()
            .flatMap(slot -> slot.of(volumes).stream())
            .anyMatch(home -> home.node().equals(node))
        && fitsElsewhere(view, spec, node);
  }

  private static boolean fitsElsewhere(SwarmView view, ServiceSpec spec, NodeId node) {
    Placement placement =
        Optional.ofNullable(spec.taskTemplate()).map(TaskSpec::placement).orElse(null);
    return view.nodes().entrySet().stream()
        .filter(other -> !other.getKey().equals(node))
        .anyMatch(other -> Eligibility.meets(other.getKey(), other.getValue().value(), placement));
  }
}
