package io.skep.agent.docker;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.agent.engine.ContainerRequest;
import io.skep.agent.engine.OverlayNames;
import io.skep.agent.engine.TaskLabels;
import io.skep.model.OneOff;
import io.skep.model.spec.ComposeService;
import io.skep.model.spec.ContainerOption;
import java.util.List;
import java.util.stream.Stream;

/**
 * Adds the container options that a service spec has no fields for, and that users set through
 * labels, to the body of {@code POST /containers/create}.
 */
final class OptionsJson {
  private static final String CONTAINER = "container:";

  private OptionsJson() {}

  static void addTo(ObjectNode body, ContainerRequest request) {
    request.options().forEach((option, value) -> add(body, option, value));
    List<String> joined =
        Stream.of(ContainerOption.NETWORK, ContainerOption.PID, ContainerOption.IPC)
            .map(option -> request.options().getOrDefault(option, ""))
            .filter(value -> value.startsWith(CONTAINER))
            .map(value -> value.substring(CONTAINER.length()))
            .distinct()
            .toList();
    if (!joined.isEmpty()) {
      body.withObjectProperty("Labels").put(TaskLabels.NAMESPACES, String.join(",", joined));
    }
    ownName(body, request);
  }

  private static void add(ObjectNode body, ContainerOption option, String value) {
    ObjectNode host = body.withObjectProperty("HostConfig");
    List<String> items = List.of(value.split(",", -1));
    switch (option) {
      case PRIVILEGED -> host.put("Privileged", true);
      case PID -> host.put("PidMode", value);
      case IPC -> host.put("IpcMode", value);
      case UTS -> host.put("UTSMode", value);
      case USERNS -> host.put("UsernsMode", value);
      case CGROUPNS -> host.put("CgroupnsMode", value);
      case CGROUP_PARENT -> host.put("CgroupParent", value);
      case RUNTIME -> host.put("Runtime", value);
      case APPARMOR -> host.withArrayProperty("SecurityOpt").add("apparmor=" + value);
      case SYSTEMPATHS -> {
        host.putArray("MaskedPaths");
        host.putArray("ReadonlyPaths");
      }
      case DEVICE_CGROUP_RULE -> items.forEach(host.putArray("DeviceCgroupRules")::add);
      case OOM_KILL_DISABLE -> host.put("OomKillDisable", true);
      case VOLUMES_FROM ->
          items.stream()
              .map(item -> item.substring(CONTAINER.length()))
              .forEach(host.putArray("VolumesFrom")::add);
      case CPU_SHARES -> host.put("CpuShares", Long.parseLong(value));
      case CPUSET_CPUS -> host.put("CpusetCpus", value);
      case MEMORY_RESERVATION -> HostConfigJson.reserveMemory(host, Long.parseLong(value));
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
  private static void ownName(ObjectNode body, ContainerRequest request) {
    String name = ComposeService.name(request.spec().labels());
    boolean named =
        name.equals(request.spec().hostname())
            || body.at("/HostConfig/ExtraHosts")
                .valueStream()
                .anyMatch(host -> host.asText().startsWith(name + ":"));
    if (!name.isEmpty()
        && !request.labels().containsKey(TaskLabels.OWN_ADDRESS)
        && !named
        && !request.overlays().isEmpty()
        && !request.labels().containsKey(OneOff.LABEL)) {
      body.withArray("/HostConfig/ExtraHosts")
          .add(name + ":" + OverlayNames.ip(request.overlays().getFirst()));
    }
  }
}
