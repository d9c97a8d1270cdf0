package io.skep.agent.docker;

import io.skep.agent.engine.ContainerSummary;
import io.skep.agent.engine.TaskLabels;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists containers by label. A container that a later task reuses matches that task's ID. */
record ContainerLists(EngineApi api) {
  List<ContainerSummary> list(Map<String, @Nullable String> labels) {
    String labelFilter =
        labels.entrySet().stream()
            .map(label -> labelJson(label.getKey(), label.getValue()))
            .collect(Collectors.joining(",", "{\"label\":[", "]}"));
    String task = labels.get(TaskLabels.TASK_ID);
    if (task == null) {
      return list(labelFilter);
    }
    // Docker keeps the first task's label on a reused container, so fall back to its name.
    return Stream.of(labelFilter, EngineNetworks.filter("name", "\\." + task + "$"))
        .map(
            filter ->
                list(filter).stream()
                    .filter(it -> it.label(TaskLabels.TASK_ID).equals(task))
                    .toList())
        .filter(found -> !found.isEmpty())
        .findFirst()
        .orElse(List.of());
  }

  private List<ContainerSummary> list(String filters) {
    return api.get("/containers/json", QueryString.of("all", 1).and("filters", filters))
        .valueStream()
        .map(ContainerReader::parseSummary)
        .toList();
  }

  private static String labelJson(String key, @Nullable String value) {
    return EngineApi.JSON
        .getNodeFactory()
        .textNode(value == null ? key : key + "=" + value)
        .toString();
  }
}
