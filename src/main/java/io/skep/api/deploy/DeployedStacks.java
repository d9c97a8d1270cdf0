package io.skep.api.deploy;

import io.skep.compose.DeployedStack;
import io.skep.entity.deployment.DeploymentState;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.stack.StackSpec;
import io.skep.state.Deployments;
import io.skep.state.SwarmView;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** Finds what a swarm has of a stack. */
final class DeployedStacks {
  private DeployedStacks() {}

  static DeployedStack in(SwarmView view, String stack) {
    Map<String, ServiceSpec> services = new HashMap<>();
    view.services().values().stream()
        .map(each -> each.value().spec())
        .filter(spec -> spec.label(StackSpec.NAMESPACE).filter(stack::equals).isPresent())
        .forEach(spec -> services.put(String.valueOf(spec.name()), spec));
    Deployments all = view.shared().deployments();
    return new DeployedStack(
        services,
        all
            .newest(
                each ->
                    each.spec().stack().equals(stack)
                        && each.spec().undoes() == null
                        && each.state() != DeploymentState.ROLLED_BACK)
            .stream()
            .map(id -> Objects.requireNonNullElse(all.get(id).orElseThrow().spec().format(), ""))
            .toList());
  }
}
