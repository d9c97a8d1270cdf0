package io.skep.api.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.http.ApiVersion;
import io.skep.api.json.DockerMapper;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.spec.ResourceRequirements;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Removes fields from services and tasks that an older API version does not have. */
public final class NewerApiFields {
  private static final List<String> SINCE_API_1_52 = List.of("SwapBytes", "MemorySwappiness");

  private NewerApiFields() {}

  /** Returns the same array if there is nothing to remove. */
  static byte[] strip(byte[] json, Service service, ApiVersion version) {
    return version.atLeast(1, 52)
            || !(hasNewerFields(service.spec()) || hasNewerFields(service.previousSpec()))
        ? json
        : without(json, "/Spec/TaskTemplate/Resources", "/PreviousSpec/TaskTemplate/Resources");
  }

  public static byte[] strip(byte[] json, Task task, ApiVersion version) {
    return version.atLeast(1, 52) || !hasNewerFields(task.spec())
        ? json
        : without(json, "/Spec/Resources");
  }

  private static boolean hasNewerFields(@Nullable ServiceSpec spec) {
    return spec != null && hasNewerFields(spec.taskTemplate());
  }

  private static boolean hasNewerFields(@Nullable TaskSpec spec) {
    ResourceRequirements resources = spec == null ? null : spec.resources();
    return resources != null
        && (resources.swapBytes() != null || resources.memorySwappiness() != null);
  }

  private static byte[] without(byte[] json, String... pointers) {
    JsonNode tree = DockerMapper.parse(json);
    for (String pointer : pointers) {
      if (tree.at(pointer) instanceof ObjectNode resources) {
        resources.remove(SINCE_API_1_52);
      }
    }
    return DockerMapper.bytes(tree);
  }
}
