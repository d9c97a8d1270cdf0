package io.skep.api.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.http.ApiVersion;
import java.util.List;

/** Removes fields from service specs that an older API version does not have. */
final class FieldGates {
  private static final String CONTAINER = "TaskTemplate.ContainerSpec.";

  private record AddedFields(int sinceApiMinor, List<String> paths) {}

  private static final List<AddedFields> ADDED_FIELDS =
      List.of(
          new AddedFields(
              40,
              List.of(
                  CONTAINER + "Sysctls",
                  CONTAINER + "Privileges.CredentialSpec.Config",
                  CONTAINER + "Configs.Runtime",
                  "TaskTemplate.Placement.MaxReplicas")),
          new AddedFields(
              41,
              List.of(
                  CONTAINER + "CapabilityAdd",
                  CONTAINER + "CapabilityDrop",
                  CONTAINER + "Ulimits",
                  "TaskTemplate.Resources.Limits.Pids",
                  "Mode.ReplicatedJob",
                  "Mode.GlobalJob")),
          new AddedFields(
              44,
              List.of(
                  CONTAINER + "Privileges.Seccomp",
                  CONTAINER + "Privileges.AppArmor",
                  CONTAINER + "Privileges.NoNewPrivileges",
                  CONTAINER + "Healthcheck.StartInterval",
                  CONTAINER + "Mounts.BindOptions.ReadOnlyNonRecursive",
                  CONTAINER + "Mounts.BindOptions.ReadOnlyForceRecursive")),
          new AddedFields(
              46, List.of(CONTAINER + "OomScoreAdj", CONTAINER + "Mounts.TmpfsOptions.Options")),
          new AddedFields(
              52,
              List.of(
                  "TaskTemplate.Resources.SwapBytes", "TaskTemplate.Resources.MemorySwappiness")));

  private FieldGates() {}

  static void removeNewerFields(JsonNode spec, ApiVersion version) {
    for (AddedFields added : ADDED_FIELDS) {
      if (!version.atLeast(1, added.sinceApiMinor())) {
        added.paths().forEach(path -> remove(spec, List.of(path.split("\\.", -1))));
      }
    }
  }

  private static void remove(JsonNode node, List<String> path) {
    if (node.isArray()) {
      node.forEach(item -> remove(item, path));
    } else if (node instanceof ObjectNode object) {
      JsonNode next = object.get(path.getFirst());
      if (path.size() == 1) {
        object.remove(path.getFirst());
      } else if (next != null) {
        remove(next, path.subList(1, path.size()));
      }
    }
  }
}
