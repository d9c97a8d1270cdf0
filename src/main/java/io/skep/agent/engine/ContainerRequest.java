package io.skep.agent.engine;

import io.skep.model.Immutable;
import io.skep.model.address.PublishLabels;
import io.skep.model.spec.ContainerOption;
import io.skep.model.spec.DeviceLabel;
import io.skep.model.spec.EndpointSpec;
import io.skep.model.spec.NetworkAttachment;
import io.skep.model.spec.NodeNetwork;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.PublishMode;
import io.skep.model.spec.ResourceRequirements;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.LogDriver;
import io.skep.model.spec.container.Mount;
import io.skep.model.spec.node.GenericResource;
import io.skep.protocol.AssignedTask;
import io.skep.protocol.OverlayAttachment;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a new container for a task. If all three lists of networks are empty, the
 * container joins the default bridge.
 *
 * @param logDriver null for the engine's default
 * @param hostPorts ports to publish on the node itself; with 0 the engine chooses the port
 * @param networks networks that already exist on the engine, such as {@code host}
 * @param nodeNetworks node-local networks of the swarm, which are created on demand
 * @param usesRoutingMesh whether the container publishes ports in the routing mesh
 * @param files the mounts of the task's secrets and configs
 * @param publishing the node addresses on which ports are published
 * @param devices the host devices that a label requests; none unless the leader authorized them
 * @param options options set through labels, with service references resolved to containers
 */
public record ContainerRequest(
    String name,
    Map<String, String> labels,
    ContainerSpec spec,
    @Nullable ResourceRequirements resources,
    List<GenericResource> genericResources,
    @Nullable LogDriver logDriver,
    List<PortConfig> hostPorts,
    List<NetworkAttachment> networks,
    List<NodeNetwork> nodeNetworks,
    List<OverlayAttachment> overlays,
    boolean usesRoutingMesh,
    List<Mount> files,
    PublishLabels publishing,
    DeviceLabel devices,
    Map<ContainerOption, String> options) {
  public ContainerRequest {
    labels = Immutable.sortedOrEmpty(labels);
    genericResources = List.copyOf(genericResources);
    hostPorts = List.copyOf(hostPorts);
    networks = List.copyOf(networks);
    nodeNetworks = List.copyOf(nodeNetworks);
    overlays = List.copyOf(overlays);
    files = List.copyOf(files);
    options = Map.copyOf(options);
  }

  public ContainerRequest(
      String name,
      Map<String, String> labels,
      ContainerSpec spec,
      @Nullable ResourceRequirements resources,
      List<GenericResource> genericResources,
      @Nullable LogDriver logDriver,
      List<PortConfig> hostPorts,
      List<NetworkAttachment> networks,
      List<NodeNetwork> nodeNetworks,
      List<OverlayAttachment> overlays,
      boolean usesRoutingMesh,
      List<Mount> files,
      PublishLabels publishing,
      DeviceLabel devices) {
    this(
        name,
        labels,
        spec,
        resources,
        genericResources,
        logDriver,
        hostPorts,
        networks,
        nodeNetworks,
        overlays,
        usesRoutingMesh,
        files,
        publishing,
        devices,
        Map.of());
  }

  /** Creates the request for a task; {@code spec} must have its templates expanded. */
  public static ContainerRequest of(AssignedTask task, ContainerSpec spec, List<Mount> files) {
    return new ContainerRequest(
        task.name(),
        TaskLabels.of(task, spec),
        spec,
        task.spec().resources(),
        orEmpty(task.resources()),
        task.spec().logDriver(),
        ports(task.endpoint()).stream().filter(port -> !isIngress(port)).toList(),
        orEmpty(task.spec().networks()),
        task.dependencies().networks(),
        task.dependencies().overlays(),
        !ingressPorts(task).isEmpty(),
        files,
        PublishLabels.of(task.serviceLabels()),
        task.dependencies().devices() // whether the leader authorized devices
            ? DeviceLabel.parse(DeviceLabel.labelValue(task.spec()))
            : DeviceLabel.NONE);
  }

  public ContainerRequest withSpecAndDevices(ContainerSpec newSpec, DeviceLabel replacement) {
    return new ContainerRequest(
        name,
        labels,
        newSpec,
        resources,
        genericResources,
        logDriver,
        hostPorts,
        networks,
        nodeNetworks,
        overlays,
        usesRoutingMesh,
        files,
        publishing,
        replacement,
        options);
  }

  public ContainerRequest withOptions(Map<ContainerOption, String> replacement) {
    return new ContainerRequest(
        name,
        labels,
        spec,
        resources,
        genericResources,
        logDriver,
        hostPorts,
        networks,
        nodeNetworks,
        overlays,
        usesRoutingMesh,
        files,
        publishing,
        devices,
        replacement);
  }

  public ContainerRequest withoutOverlays() {
    return new ContainerRequest(
        name,
        labels,
        spec,
        resources,
        genericResources,
        logDriver,
        hostPorts,
        networks,
        nodeNetworks,
        List.of(),
        false,
        files,
        publishing,
        devices,
        options);
  }

  /** Returns the ports to publish through the ingress network on every node. */
  public static List<PortConfig> ingressPorts(AssignedTask task) {
    return ports(task.endpoint()).stream().filter(ContainerRequest::isIngress).toList();
  }

  private static boolean isIngress(PortConfig port) {
    return !PublishMode.HOST.is(port.publishMode());
  }

  private static List<PortConfig> ports(@Nullable EndpointSpec endpoint) {
    return endpoint == null ? List.of() : orEmpty(endpoint.ports());
  }

  private static <T> List<T> orEmpty(@Nullable List<T> list) {
    return list == null ? List.of() : list;
  }
}
