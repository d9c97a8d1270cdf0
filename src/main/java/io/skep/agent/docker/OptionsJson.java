package io.skep.agent.docker;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.agent.engine.ContainerRequest;
import io.skep.agent.engine.OverlayNames;
import io.skep.agent.engine.TaskLabels;
import io.skep.model.OneOffNames;
import io.skep.model.spec.ComposeService;
import io.skep.model.spec.ContainerOption;
import java.util.List;
import java.util.stream.Stream;

/** Adds to a container's create request the options that specs lack and that labels supply. */
final class OptionsJson {
  private static final String CONTAINER_MODE_PREFIX = "container:";

  private OptionsJson() {}

  static void addTo(ObjectNode body, ContainerRequest request) {
    request.options().forEach((option, value) -> add(body, option, value));
    List<String> namespaceOwners =
        Stream.of(ContainerOption.NETWORK, ContainerOption.PID, ContainerOption.IPC)
            .map(option -> request.options().getOrDefault(option, ""))
            .filter(value -> value.startsWith(CONTAINER_MODE_PREFIX))
            .map(value -> value.substring(CONTAINER_MODE_PREFIX.length()))
            .distinct()
            .toList();
    if (!namespaceOwners.isEmpty()) {
      body.withObjectProperty("Labels")
          .put(TaskLabels.NAMESPACES, String.join(",", namespaceOwners));
    }
    addOwnHostEntry(body, request);
  }

  private static void add(ObjectNode body, ContainerOption option, String value) {
    ObjectNode hostConfig = body.withObjectProperty("HostConfig");
    List<String> items = List.of(value.split(",", -1));
    switch (option) {
      case PRIVILEGED -> hostConfig.put("Privileged", true);
      case PID -> hostConfig.put("PidMode", value);
      case IPC -> hostConfig.put("IpcMode", value);
      case UTS -> hostConfig.put("UTSMode", value);
      case USERNS -> hostConfig.put("UsernsMode", value);
      case CGROUPNS -> hostConfig.put("CgroupnsMode", value);
      case CGROUP_PARENT -> hostConfig.put("CgroupParent", value);
      case RUNTIME -> hostConfig.put("Runtime", value);
      case APPARMOR -> hostConfig.withArrayProperty("SecurityOpt").add("apparmor=" + value);
      case SYSTEMPATHS -> {
        hostConfig.putArray("MaskedPaths");
        hostConfig.putArray("ReadonlyPaths");
      }
      case DEVICE_CGROUP_RULE -> items.forEach(hostConfig.putArray("DeviceCgroupRules")::add);
      case OOM_KILL_DISABLE -> hostConfig.put("OomKillDisable", true);
      case VOLUMES_FROM ->
          items.stream()
              .map(item -> item.substring(CONTAINER_MODE_PREFIX.length()))
              .forEach(hostConfig.putArray("VolumesFrom")::add);
      case CPU_SHARES -> hostConfig.put("CpuShares", Long.parseLong(value));
      case CPUSET_CPUS -> hostConfig.put("CpusetCpus", value);
      case MEMORY_RESERVATION -> HostConfigJson.reserveMemory(hostConfig, Long.parseLong(value));
      case DOMAINNAME -> body.put("Domainname", value);
      case EXPOSE -> items.forEach(body.withObjectProperty("ExposedPorts")::putObject);
      case ENTRYPOINT -> {
        if (!body.has("Entrypoint")) {
          body.putArray("Entrypoint");
        }
      }
      case NETWORK, LOCAL_NETWORKS, IP, PULL -> {
        // Handled elsewhere: by ContainerNetworking, address allocation and the image pull.
      }
    }
  }

  /**
   * Maps a Compose service's name to the container's own address in {@code /etc/hosts}, because
   * programs bind to that name and cannot bind to a virtual IP. Skipped for {@code skep run} tasks,
   * which use the name to reach the service.
   */
  private static void addOwnHostEntry(ObjectNode body, ContainerRequest request) {
    String name = ComposeService.labelledName(request.spec().labels());
    boolean alreadyMapped =
        name.equals(request.spec().hostname())
            || body.at("/HostConfig/ExtraHosts")
                .valueStream()
                .anyMatch(host -> host.asText().startsWith(name + ":"));
    if (!name.isEmpty()
        && !request.labels().containsKey(TaskLabels.OWN_ADDRESS) // else DNS resolves it so
        && !alreadyMapped
        && !request.overlays().isEmpty()
        && !request.labels().containsKey(OneOffNames.LABEL)) { // marks a skep run task
      body.withArray("/HostConfig/ExtraHosts")
          .add(name + ":" + OverlayNames.ip(request.overlays().getFirst()));
    }
  }
}
