package io.skep.api.ui;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.access.Action;
import io.skep.access.Kind;
import io.skep.access.Rights;
import io.skep.access.Verb;
import io.skep.api.health.Verdicts;
import io.skep.api.http.Json;
import io.skep.diagnosis.verdict.DataFault;
import io.skep.diagnosis.verdict.HealthVerdict;
import io.skep.diagnosis.verdict.ServiceHealth;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.DeploymentId;
import io.skep.model.OneOff;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.stack.StackSpec;
import io.skep.scheduler.NodeReservations;
import io.skep.state.CanaryProgress;
import io.skep.state.FailedDeployments;
import io.skep.state.ReadableViews;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot for the dashboard: one small JSON row per service, task and node, keyed by
 * ID. Unchanged rows are reused from the previous overview, so each row is encoded once for all
 * browsers.
 *
 * @param number one more than the previous overview's, even if the view is the same
 * @param changed the IDs of the rows that differ from the previous overview
 * @param judged the services with their health, by ID
 */
record Overview(
    SwarmView view,
    long number,
    Map<String, Row> rows,
    List<String> changed,
    Map<String, Judged> judged) {
  static final Overview EMPTY = new Overview(SwarmView.empty(), 0, Map.of(), List.of(), Map.of());

  /** One encoded row; {@code read} is the permission that a client needs to see it. */
  record Row(Basis basis, Action read, String json) {}

  /**
   * A fingerprint of the objects that a row is computed from; it changes if any of them does.
   *
   * @param index the index of the latest event of any of these objects
   * @param tasks the number of tasks, because a removed task leaves no index behind
   * @param nodes the number of nodes, for the same reason
   */
  record Basis(long index, int tasks, int nodes) {
    Basis with(SwarmView view, Set<TaskId> ids) {
      long last = index;
      for (TaskId id : ids) {
        last = Math.max(last, view.task(id).orElseThrow().index());
      }
      return new Basis(last, ids.size(), nodes);
    }
  }

  /**
   * A service with its health verdict.
   *
   * @param faults problems with its data, which change without an event of the service or tasks
   * @param failed the service's failed deployment, if any
   */
  record Judged(
      Basis basis,
      List<DataFault> faults,
      Service service,
      ServiceHealth health,
      @Nullable DeploymentId failed,
      Row row) {
    HealthVerdict displayVerdict() {
      return failed == null ? health.verdict() : health.verdict().afterFailedDeployment();
    }
  }

  /** Computes the next overview, from the same view or a later one. */
  Overview next(SwarmView now, Instant time) {
    Map<String, Row> next = HashMap.newHashMap(rows.size());
    Map<String, Judged> services = HashMap.newHashMap(judged.size());
    now.nodes()
        .forEach(
            (id, node) ->
                put(
                    next,
                    id.value(),
                    new Basis(node.index(), 0, 0).with(now, now.tasksOn(id)),
                    read(Kind.NODE, node.value().spec().labels()),
                    () -> OverviewRows.node(node.value(), NodeReservations.of(now, id))));
    Map<ServiceId, DeploymentId> failed = FailedDeployments.byService(now);
    long ofNodes = now.nodes().values().stream().mapToLong(Versioned::index).max().orElse(0);
    now.services()
        .forEach(
            (id, service) -> {
              Basis basis =
                  new Basis(Math.max(service.index(), ofNodes), 0, now.nodes().size())
                      .with(now, now.tasksOf(id));
              Judged each = judge(now, id, basis, failed.get(id), time);
              services.put(id.value(), each);
              next.put(id.value(), each.row());
              for (TaskId taskId : now.tasksOf(id)) {
                Versioned<Task> task = now.task(taskId).orElseThrow();
                put(
                    next,
                    taskId.value(),
                    new Basis(task.index(), 0, 0),
                    each.row().read(),
                    () -> OverviewRows.task(now, task.value()));
              }
            });
    now.tasksByService().keySet().stream()
        .filter(OneOff::is)
        .flatMap(id -> now.tasksOf(id).stream())
        .forEach(id -> putOneOff(next, now, id));
    return new Overview(now, number + 1, next, differing(rows, next), services);
  }

  private void putOneOff(Map<String, Row> next, SwarmView now, TaskId id) {
    Versioned<Task> task = now.task(id).orElseThrow();
    Action read = read(Kind.SERVICE, ReadableViews.labels(now, task.value()));
    put(
        next,
        id.value(),
        new Basis(task.index(), 0, 0),
        read,
        () -> OverviewRows.task(now, task.value()));
  }

  private Judged judge(
      SwarmView now, ServiceId id, Basis basis, @Nullable DeploymentId failed, Instant time) {
    Judged old = judged.get(id.value());
    Service service = now.service(id).orElseThrow().value();
    List<DataFault> faults = DataFault.of(now, service.name());
    if (old != null
        && old.basis().equals(basis)
        && old.faults().equals(faults)
        && Objects.equals(old.failed(), failed)
        && time.isBefore(old.health().until())) {
      return old;
    }
    ServiceHealth health = ServiceHealth.of(now, id, time);
    ObjectNode row = OverviewRows.service(service, health).put("id", id.value());
    CanaryProgress.of(now, id)
        .ifPresent(progress -> row.set("canaries", OverviewRows.canaries(progress)));
    if (failed != null) {
      row.put("failedDeployment", failed.value());
      row.set("displayHealth", Verdicts.json(health.verdict().afterFailedDeployment()));
    }
    String json = row.toString();
    return new Judged(
        basis,
        faults,
        service,
        health,
        failed,
        new Row(basis, read(Kind.SERVICE, service.spec().labels()), json));
  }

  /** When a health verdict may next change without an event; {@link Instant#MAX} if never. */
  Instant until() {
    return judged.values().stream()
        .map(each -> each.health().until())
        .min(Instant::compareTo)
        .orElse(Instant.MAX);
  }

  static Action read(Kind kind, @Nullable Map<String, String> labels) {
    return new Action(Verb.READ, kind, labels == null ? Map.of() : labels);
  }

  private void put(
      Map<String, Row> next, String id, Basis basis, Action read, Supplier<ObjectNode> encode) {
    Row old = rows.get(id);
    next.put(
        id,
        old != null && old.basis().equals(basis) && old.read().equals(read)
            ? old
            : new Row(basis, read, encode.get().put("id", id).toString()));
  }

  private static List<String> differing(Map<String, Row> old, Map<String, Row> next) {
    return Stream.concat(
            next.entrySet().stream()
                .filter(each -> differs(each.getValue(), old.get(each.getKey())))
                .map(Map.Entry::getKey),
            old.keySet().stream().filter(id -> !next.containsKey(id)))
        .toList();
  }

  private static boolean differs(Row row, @Nullable Row old) {
    return old == null || !old.json().equals(row.json()) || !old.read().equals(row.read());
  }

  /**
   * Returns the changes since an earlier overview as JSON, in which removed rows are null.
   *
   * @param now the manager's time; null to omit it
   */
  String after(Overview known, Rights rights, @Nullable Instant now) {
    ObjectNode stacks = stacks(rights);
    StringJoiner json =
        new StringJoiner(
            ",",
            "{\"index\":" + view.index() + ",\"whole\":" + known.rows.isEmpty() + ",\"rows\":{",
            "}"
                + (known.rows.isEmpty() || !stacks.equals(known.stacks(rights))
                    ? ",\"stacks\":" + stacks
                    : "")
                + (now == null ? "}" : ",\"now\":" + now.toEpochMilli() + "}"));
    for (String id : known.number == number - 1 ? changed : differing(known.rows, rows)) {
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

  /** Summarizes each stack's health, counting only the services that the client may read. */
  private ObjectNode stacks(Rights rights) {
    Map<String, List<Judged>> stacks = new TreeMap<>();
    for (Judged each : judged.values()) {
      each.service()
          .spec()
          .label(StackSpec.NAMESPACE)
          .filter(_ -> rights.allow(each.row().read()))
          .ifPresent(stack -> stacks.computeIfAbsent(stack, _ -> new ArrayList<>()).add(each));
    }
    ObjectNode json = Json.object();
    stacks.forEach(
        (name, services) -> {
          ObjectNode row = json.putObject(name).put("services", services.size());
          row.set("health", stackVerdict(services, each -> each.health().verdict()));
          if (services.stream().anyMatch(each -> each.failed() != null)) {
            row.set("displayHealth", stackVerdict(services, Judged::displayVerdict));
          }
        });
    return json;
  }

  private static ObjectNode stackVerdict(
      List<Judged> services, Function<Judged, HealthVerdict> verdict) {
    SortedMap<String, HealthVerdict> byName = new TreeMap<>();
    services.forEach(each -> byName.put(each.service().name(), verdict.apply(each)));
    return Verdicts.json(HealthVerdict.ofStack(byName));
  }
}
