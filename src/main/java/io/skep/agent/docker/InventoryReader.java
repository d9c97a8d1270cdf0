package io.skep.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.agent.engine.EngineException;
import io.skep.agent.engine.HostListeners;
import io.skep.agent.engine.TaskLabels;
import io.skep.model.NodeId;
import io.skep.model.inventory.BoundPort;
import io.skep.model.inventory.FoundContainer;
import io.skep.model.inventory.Inventory;
import io.skep.model.inventory.InventoryQuery;
import io.skep.model.spec.IpBlock;
import io.skep.model.spec.ServiceSpec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Finds out which of the volumes, paths, containers, ports and networks in a query exist on this
 * node. A manager requests this inventory when it plans a stack deployment, which may take over
 * (replace) the containers of a Compose project. {@code local}: the engine is on Skep's host.
 */
record InventoryReader(EngineApi api, boolean local) {
  private static final String COMPOSE_LABEL_PREFIX = "com.docker.compose.";
  private static final String NONEXISTENT_IMAGE = "sha256:" + "0".repeat(64);

  Inventory read(InventoryQuery query, NodeId node) {
    List<FoundContainer> containers = new ArrayList<>();
    Set<String> publishedPorts = new HashSet<>();
    List<JsonNode> listedContainers =
        api.get("/containers/json", QueryString.of("all", 1)).valueStream().toList();
    for (JsonNode listed : listedContainers) {
      FoundContainer container = container(listed, listed);
      container.ports().forEach(port -> publishedPorts.add(port.port()));
      boolean isTask = listed.path("Labels").path(TaskLabels.NODE_ID).asText().equals(node.value());
      // Select tasks by their service, and other containers by project, port or writable mount.
      if ((isTask && container.project().isEmpty())
          ? query.services().contains(container.service())
          : query.matches(container)) {
        if (containers.size() == Inventory.MAX_CONTAINERS) {
          throw EngineException.refused(
              "more than " + Inventory.MAX_CONTAINERS + " of its containers are concerned");
        }
        api.find("/containers/" + container.id() + "/json")
            .ifPresent(inspected -> containers.add(container(listed, inspected)));
      }
    }
    containers.sort(Comparator.comparing(FoundContainer::name));
    List<FoundContainer> takenOver =
        containers.stream().filter(it -> query.takeOver() && query.isOfProject(it)).toList();
    return new Inventory(
        query.volumes().stream().flatMap(name -> volume(name).stream()).toList(),
        query.paths().stream().filter(this::hostPathExists).toList(),
        containers,
        (local && !query.ports().isEmpty() ? HostListeners.all() : List.<BoundPort>of())
            .stream()
                .filter(
                    it -> query.ports().contains(it.port()) && !publishedPorts.contains(it.port()))
                .toList(),
        query.networks().stream()
            .filter(
                it ->
                    it.contains("/")
                        ? isSubnetInUse(it)
                        : new EngineNetworks(api).findByName(it).isPresent())
            .toList(),
        new DependentsReader(api, listedContainers)
            .read(query.networks(), takenOver), // their dependents
        new WrittenFilesReader(api).read(takenOver)); // files outside volumes (docker diff)
  }

  /** Whether a user's network overlaps the subnet. Skep's networks are removed if they conflict. */
  private boolean isSubnetInUse(String subnet) {
    return api.get("/networks", QueryString.NONE)
        .valueStream()
        .filter(it -> !it.path("ConfigOnly").asBoolean() && EngineNetworks.swarmId(it).isEmpty())
        .flatMap(it -> it.at("/IPAM/Config").findValuesAsText("Subnet").stream())
        .anyMatch(existing -> IpBlock.overlap(subnet, existing));
  }

  private Optional<Inventory.Volume> volume(String name) {
    // Only volume plugins allow names with other characters, so such a volume counts as remote.
    return !name.matches("\\w[\\w.-]*")
        ? Optional.of(new Inventory.Volume(name, true, ""))
        : api.find("/volumes/" + name)
            .map(
                volume ->
                    new Inventory.Volume(
                        name,
                        VolumeReader.isRemote(volume, local ? VolumeReader::mountTable : () -> ""),
                        // A stack's volumes have Compose's labels too, but no project.
                        volume.path("Labels").has(ServiceSpec.STACK_LABEL)
                            ? ""
                            : volume
                                .path("Labels")
                                .path(COMPOSE_LABEL_PREFIX + "project")
                                .asText()));
  }

  /**
   * Whether a path exists on the host. Skep's systemd unit or container hides many host files, so
   * this asks the Docker Engine to create a container with a bind mount and a nonexistent image.
   * The engine checks the mount first, and creates nothing.
   */
  private boolean hostPathExists(String path) {
    ObjectNode body = EngineApi.JSON.createObjectNode().put("Image", NONEXISTENT_IMAGE);
    body.withArray("/HostConfig/Mounts")
        .addObject()
        .put("Type", "bind")
        .put("Source", path)
        .put("Target", "/probe");
    try {
      api.post("/containers/create", QueryString.NONE, body);
      return true;
    } catch (EngineException e) {
      if (e.isTemporary()) {
        throw e;
      }
      return !e.message().matches("(?s).*(source path does not exist|not a directory).*");
    }
  }

  /** Needs the inspect response too, as a list has no restart policy and may show an image ID. */
  private static FoundContainer container(JsonNode listed, JsonNode inspected) {
    JsonNode labels = listed.path("Labels");
    String name = ContainerReader.parseListed(listed).name();
    // Check "oneoff", as an image built by Compose passes the project labels to any container.
    boolean isComposeContainer =
        labels.path(COMPOSE_LABEL_PREFIX + "oneoff").asText().equals("False")
            && !name.equals(ContainerReader.labels(listed).get(TaskLabels.TASK_NAME));
    String slot =
        isComposeContainer
            ? labels.path(COMPOSE_LABEL_PREFIX + "container-number").asText()
            : name.replaceFirst(".*\\.(\\d+)\\.\\w+$", "$1");
    return new FoundContainer(
        listed.path("Id").asText(),
        name,
        inspected.at("/Config/Image").asText(),
        ContainerReader.parseListed(listed).running(),
        restartPolicy(inspected),
        isComposeContainer ? labels.path(COMPOSE_LABEL_PREFIX + "project").asText() : "",
        isComposeContainer
            ? labels.path(COMPOSE_LABEL_PREFIX + "project.working_dir").asText()
            : "",
        labels
            .path(isComposeContainer ? COMPOSE_LABEL_PREFIX + "service" : TaskLabels.SERVICE_ID)
            .asText(),
        slot.matches("\\d{1,9}") ? Long.parseLong(slot) : 0,
        mounts(listed),
        listed
            .path("Ports")
            .valueStream()
            .filter(port -> port.has("PublicPort"))
            .map(
                port ->
                    new BoundPort(
                        port.path("PublicPort").asText() + "/" + port.path("Type").asText(),
                        port.path("IP").asText().replaceFirst("^(0\\.0\\.0\\.0|::)$", "")))
            .distinct()
            .toList());
  }

  private static String restartPolicy(JsonNode inspected) {
    String policy = inspected.at("/HostConfig/RestartPolicy/Name").asText();
    long retries = inspected.at("/HostConfig/RestartPolicy/MaximumRetryCount").asLong();
    boolean hasSucceeded =
        policy.equals("on-failure")
            && !inspected.at("/State/Running").asBoolean()
            && inspected.at("/State/ExitCode").asLong() == 0;
    return policy.isEmpty() || hasSucceeded ? "no" : policy + (retries > 0 ? ":" + retries : "");
  }

  private static List<FoundContainer.Mounted> mounts(JsonNode listed) {
    return listed
        .path("Mounts")
        .valueStream()
        .filter(mount -> mount.path("Type").asText().matches("volume|bind"))
        .map(
            mount ->
                new FoundContainer.Mounted(
                    mount.path(mount.hasNonNull("Name") ? "Name" : "Source").asText(),
                    mount.path("Destination").asText(),
                    mount.path("RW").asBoolean()))
        .sorted(Comparator.comparing(FoundContainer.Mounted::target))
        .toList();
  }
}
