package io.skep.orchestrator.deploy;

import io.skep.entity.deployment.Deployment;
import io.skep.entity.deployment.ServiceStep;
import io.skep.model.DeploymentId;
import io.skep.model.NodeId;
import io.skep.orchestrator.DrainDataRule;
import io.skep.state.Deployments;
import io.skep.state.SwarmView;
import java.util.List;

/**
 * A stack deployment that is in progress when a node is to be drained. The drain's plan covers only
 * existing tasks, not those that the deployment or its rollback will start. Lists the changed
 * services that would start elsewhere, without their local volumes on the drained node.
 */
public record DrainConflict(DeploymentId id, String stack, List<String> servicesLosingData) {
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
                      .filter(
                          step ->
                              step.specs()
                                  .anyMatch(
                                      spec -> DrainDataRule.leavesDataBehind(view, spec, node)))
                      .map(ServiceStep::name)
                      .toList());
            })
        .toList();
  }
}
