package io.skep.migration;

import io.skep.model.spec.EndpointSpec;
import io.skep.model.spec.LocalVolumes;
import io.skep.model.spec.NetworkAttachment;
import io.skep.model.spec.Placement;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.Mount;
import io.skep.model.spec.validation.StrictFields;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Rewrites the spec of a Docker Swarm service for import into another swarm, where IDs differ. */
final class ServiceCopy {
  private static final Pattern NODE_ID =
      Pattern.compile("(?i)\\s*node\\.id\\s*([=!]=)\\s*(\\w+)\\s*");

  private static final Pattern TEMPLATE_OF_SERVICE_ID =
      Pattern.compile("\\{\\{-?\\s*\\.Service\\.ID\\s*-?}}");
  private static final Pattern TEMPLATE_OF_NODE_ID =
      Pattern.compile("\\{\\{-?\\s*\\.Node\\.ID\\s*-?}}");

  private ServiceCopy() {}

  /** Returns the spec with names in place of network and node IDs, and the assigned ports. */
  static ServiceSpec of(Inventory.Service service, Inventory oldSwarm) {
    ServiceSpec spec =
        StrictFields.parsableByClients(service.spec())
            .withContainer(container -> withOldIds(container, service, oldSwarm));
    TaskSpec task = spec.taskTemplate();
    EndpointSpec endpoint = spec.endpointSpec();
    return new ServiceSpec(
        spec.name(),
        spec.labels(),
        task == null
            ? null
            : task.withNetworks(networks(spec, task, oldSwarm))
                .withPlacement(placement(task.placement(), oldSwarm)),
        spec.mode(),
        spec.updateConfig(),
        spec.rollbackConfig(),
        null,
        service.ports().isEmpty()
            ? endpoint
            : new EndpointSpec(endpoint == null ? null : endpoint.mode(), service.ports()));
  }

  /** Returns a mount source whose template uses an ID that will differ in the new swarm. */
  static Optional<String> idDependentMount(ServiceSpec copy) {
    String idTemplate =
        "(?s).*\\.(Service\\.ID|Node\\.ID" + (copy.isGlobal() ? "|Task\\.Slot" : "") + ")\\b.*";
    return Optional.ofNullable(copy.taskTemplate()).stream()
        .flatMap(task -> LocalVolumes.volumesAndWritablePaths(task).stream())
        .filter(name -> name.contains("{{") && name.matches(idTemplate))
        .findFirst();
  }

  /** Expands ID templates in mount sources with the old IDs, so that the names stay the same. */
  private static ContainerSpec withOldIds(
      ContainerSpec container, Inventory.Service service, Inventory oldSwarm) {
    UnaryOperator<String> expandIds =
        name -> {
          String ofService = TEMPLATE_OF_SERVICE_ID.matcher(name).replaceAll(service.id());
          return oldSwarm.nodes().size() == 1
              ? TEMPLATE_OF_NODE_ID.matcher(ofService).replaceAll(oldSwarm.nodes().getFirst().id())
              : ofService;
        };
    List<Mount> mounts = container.mounts();
    return mounts == null
        ? container
        : container.withMounts(
            mounts.stream()
                .map(it -> it.source() == null ? it : it.withSource(expandIds.apply(it.source())))
                .toList());
  }

  /** Falls back to the service-level networks, where old clients put them. */
  private static @Nullable List<NetworkAttachment> networks(
      ServiceSpec spec, TaskSpec task, Inventory oldSwarm) {
    List<NetworkAttachment> networks =
        task.networks() == null || task.networks().isEmpty() ? spec.networks() : task.networks();
    return networks == null
        ? null
        : networks.stream()
            .map(
                each ->
                    new NetworkAttachment(
                        oldSwarm.networkNames().get(String.valueOf(each.target())),
                        each.aliases(),
                        each.driverOpts()))
            .toList();
  }

  private static @Nullable Placement placement(@Nullable Placement old, Inventory oldSwarm) {
    return old == null || old.constraints() == null
        ? old
        : new Placement(
            old.constraints().stream().map(each -> byHostname(each, oldSwarm)).toList(),
            old.preferences(),
            old.maxReplicas(),
            old.platforms());
  }

  private static String byHostname(String constraint, Inventory oldSwarm) {
    Matcher byId = NODE_ID.matcher(constraint);
    return oldSwarm.nodes().stream()
        .filter(node -> byId.matches() && node.id().equals(byId.group(2)))
        .map(node -> "node.hostname" + byId.group(1) + node.hostname())
        .findFirst()
        .orElse(constraint);
  }
}
