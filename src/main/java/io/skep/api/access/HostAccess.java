package io.skep.api.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.api.json.DockerMapper;
import io.skep.api.network.NetworkRoutes;
import io.skep.model.spec.NetworkAttachment;
import io.skep.model.spec.TaskSpec;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.Set;

/**
 * Tells which tasks reach beyond their container, so that whoever controls one controls its host.
 */
final class HostAccess {
  private HostAccess() {}

  static boolean isGiven(SwarmView view, TaskSpec task, List<NetworkAttachment> networks) {
    JsonNode container = DockerMapper.tree(task).path("ContainerSpec");
    JsonNode privileges = container.path("Privileges");
    return container.path("Mounts").valueStream().anyMatch(HostAccess::isOfHost)
        || !container.path("CapabilityAdd").isEmpty()
        || container.path("OomScoreAdj").asLong() < 0
        || !privileges.path("SELinuxContext").isEmpty()
        || !privileges.path("CredentialSpec").isEmpty()
        || !privileges.at("/Seccomp/Profile").asText("").isEmpty()
        || privileges.findValuesAsText("Mode").stream()
            .anyMatch(mode -> !mode.isEmpty() && !mode.equals("default"))
        || networks.stream()
            .anyMatch(
                each ->
                    "host"
                        .equals(
                            NetworkRoutes.find(view, String.valueOf(each.target()))
                                .value()
                                .spec()
                                .driver()));
  }

  /** The options of a volume's driver can name any directory or device of the host. */
  private static boolean isOfHost(JsonNode mount) {
    return !Set.of("volume", "tmpfs", "image").contains(mount.path("Type").asText())
        || !mount.at("/VolumeOptions/DriverConfig/Options").isEmpty();
  }
}
