package io.skep.api.ui;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.access.Action;
import io.skep.access.Kind;
import io.skep.access.Rights;
import io.skep.access.Verb;
import io.skep.api.exec.TaskContainer;
import io.skep.api.http.Json;
import io.skep.api.resource.ObjectLookup;
import io.skep.automation.CronPlanner;
import io.skep.entity.node.ManagerStatus;
import io.skep.entity.node.Node;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.spec.ResourceRequirements;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.UpdateStatus;
import io.skep.model.spec.node.NodeDescription;
import io.skep.model.spec.node.Resources;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Services, tasks and nodes as small rows, by their ids. Rows of objects that have not changed are
 * those of the overview before, so each is encoded once for all browsers.
 *
 * @param since the index of the overview before
 * @param changed the ids of the rows that differ from it
 */
record Overview(SwarmView view, Map<String, Row> rows, long since, List<String> changed) {
  static final Overview EMPTY = new Overview(SwarmView.empty(), Map.of(), 0, List.of());

  /**
   * A row.
   *
   * @param index that of the object's last event
   * @param read what a client needs to see it
   */
  record Row(long index, Action read, String json) {}

  /** Returns the overview of a later view. */
  Overview next(SwarmView now) {
    Map<String, Row> next = HashMap.newHashMap(rows.size());
    now.nodes()
        .forEach(
            (id, node) ->
                put(
                    next,
                    id.value(),
                    node,
                    read(Kind.NODE, node.value().spec().labels()),
                    Overview::node));
    now.services()
        .forEach(
            (id, service) -> {
              Action read = read(Kind.SERVICE, service.value().spec().labels());
              put(next, id.value(), service, read, Overview::service);
              now.tasksOf(id)
                  .forEach(
                      task ->
                          now.task(task)
                              .ifPresent(
                                  entry ->
                                      put(
                                          next,
                                          task.value(),
                                          entry,
                                          read,
                                          each -> task(now, each))));
            });
    return new Overview(now, next, view.index(), differing(rows, next));
  }

  private static Action read(Kind kind, @Nullable Map<String, String> labels) {
    return new Action(Verb.READ, kind, labels == null ? Map.of() : labels);
  }

  private <T> void put(
      Map<String, Row> next,
      String id,
      Versioned<T> entry,
      Action read,
      Function<T, ObjectNode> encode) {
    Row old = rows.get(id);
    next.put(
        id,
        old != null && old.index() == entry.index() && old.read().equals(read)
            ? old
            : new Row(entry.index(), read, encode.apply(entry.value()).put("id", id).toString()));
  }

  private static List<String> differing(Map<String, Row> old, Map<String, Row> next) {
    return Stream.concat(
            next.entrySet().stream()
                .filter(each -> !Objects.equals(each.getValue(), old.get(each.getKey())))
                .map(Map.Entry::getKey),
            old.keySet().stream().filter(id -> !next.containsKey(id)))
        .toList();
  }

  /**
   * Returns what a client lacks that has an earlier overview, as JSON: null for rows that are gone.
   */
  String after(Overview known, Rights rights) {
    StringJoiner json =
        new StringJoiner(
            ",",
            "{\"index\":%d,\"whole\":%b,\"rows\":{".formatted(view.index(), known.rows.isEmpty()),
            "}}");
    for (String id : known.view.index() == since ? changed : differing(known.rows, rows)) {
      Row row = rows.get(id);
      Row old = known.rows.get(id);
      if (row != null && rights.allow(row.read())) {
        json.add("\"" + id + "\":" + row.json());
      } else if (old != null && rights.allow(old.read())) {
        json.add("\"" + id + "\":null");
      }
    }
    return json.toString();
  }

  private static ObjectNode node(Node node) {
    NodeDescription said = node.description();
    ManagerStatus manages = node.managerStatus();
    return sized("node", said == null ? null : said.resources())
        .put("name", ObjectLookup.hostname(node))
        .put("role", manages != null && manages.leader() ? "leader" : node.spec().role())
        .put("availability", node.spec().availability())
        .put("state", node.status().state())
        .put("message", node.status().message());
  }

  private static ObjectNode service(Service service) {
    ServiceSpec spec = service.spec();
    UpdateStatus update = service.updateStatus();
    ObjectNode row =
        Json.object()
            .put("kind", "service")
            .put("name", service.name())
            .put("image", spec.image())
            .put("revision", service.revision())
            .put("job", spec.runsToCompletion());
    spec.replicas().ifPresent(replicas -> row.put("replicas", replicas));
    CronPlanner.nextRun(service, service.updatedAt())
        .ifPresent(due -> row.put("nextRun", due.toEpochMilli()));
    return update == null
        ? row
        : row.put("update", update.state()).put("message", update.message());
  }

  private static ObjectNode task(SwarmView view, Task task) {
    Optional<NodeId> node = Optional.ofNullable(task.nodeId());
    String host =
        node.flatMap(view::node).map(each -> ObjectLookup.hostname(each.value())).orElse("");
    ResourceRequirements resources = task.spec().resources();
    ObjectNode row =
        sized("task", resources == null ? null : resources.reservations())
            .put(
                "name",
                task.serviceName() + "." + (task.slot() > 0 ? Long.toString(task.slot()) : host))
            .put("service", task.serviceId().value())
            .put("node", node.map(NodeId::value).orElse(""))
            .put("host", host)
            .put("image", task.spec().image().replaceFirst("@.*", ""))
            .put("state", task.state().toString())
            .put("wanted", task.isRunnable())
            .put("error", task.status().err())
            .put(
                "time",
                Objects.requireNonNullElse(task.endedAt(), task.updatedAt()).toEpochMilli());
    TaskContainer.idOf(task)
        .ifPresent(id -> row.put("container", id.substring(0, Math.min(12, id.length()))));
    return row;
  }

  private static ObjectNode sized(String kind, @Nullable Resources resources) {
    ObjectNode row = Json.object().put("kind", kind);
    return resources == null
        ? row
        : row.put("cpus", resources.nanoCpus() / 1e9).put("memory", resources.memoryBytes());
  }
}
