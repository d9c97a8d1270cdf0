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
import io.skep.model.OneOffNames;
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
 * @param sequenceNr one more than the previous overview's, even if the view (swarm state) is the
 *     same
 * @param changed the IDs of the rows that differ from the previous overview
 */
record Overview(
    SwarmView view,
    long sequenceNr,
    Map<String, Row> rows,
    List<String> changed,
    Map<String, ServiceEntry> serviceEntries) {
  static final Overview EMPTY = new Overview(SwarmView.empty(), 0, Map.of(), List.of(), Map.of());

  /** One encoded row; {@code read} is the permission that a client needs to see it. */
  record Row(Fingerprint fingerprint, Action read, String json) {}

  /**
   * Changes if any object that a row is computed from does. {@code index} is that of their latest
   * event. Tasks and nodes are also counted, because a removed one leaves no index behind.
   */
  record Fingerprint(long index, int tasks, int nodes) {
    Fingerprint withTasks(SwarmView view, Set<TaskId> ids) {
      long last = index;
      for (TaskId id : ids) {
        last = Math.max(last, view.task(id).orElseThrow().index());
      }
      return new Fingerprint(last, ids.size(), nodes);
    }
  }

  /**
   * A service with its health. The faults of its volumes can change while the fingerprint stays.
   */
  record ServiceEntry(
      Fingerprint fingerprint,
      List<DataFault> faults,
      Service service,
      ServiceHealth health,
      @Nullable DeploymentId failedDeployment,
      Row row) {
    HealthVerdict displayVerdict() {
      return failedDeployment == null ? health.verdict() : health.verdict().afterFailedDeployment();
    }
  }

  /** Computes the next overview, from the same view or a later one. */
  Overview next(SwarmView current, Instant time) {
    Map<String, Row> next = HashMap.newHashMap(rows.size());
    Map<String, ServiceEntry> services = HashMap.newHashMap(serviceEntries.size());
    current
        .nodes()
        .forEach(
            (id, node) ->
                put(
                    next,
                    id.value(),
                    new Fingerprint(node.index(), 0, 0).withTasks(current, current.tasksOn(id)),
                    readAction(Kind.NODE, node.value().spec().labels()),
                    () -> OverviewRows.node(node.value(), NodeReservations.of(current, id))));
    Map<ServiceId, DeploymentId> failedDeployment = FailedDeployments.byService(current);
    long lastNodeIndex =
        current.nodes().values().stream().mapToLong(Versioned::index).max().orElse(0);
    current
        .services()
        .forEach(
            (id, service) -> {
              Fingerprint fingerprint =
                  new Fingerprint(
                          Math.max(service.index(), lastNodeIndex), 0, current.nodes().size())
                      .withTasks(current, current.tasksOf(id));
              ServiceEntry each =
                  evaluate(current, id, fingerprint, failedDeployment.get(id), time);
              services.put(id.value(), each);
              next.put(id.value(), each.row());
              for (TaskId taskId : current.tasksOf(id)) {
                Versioned<Task> task = current.task(taskId).orElseThrow();
                put(
                    next,
                    taskId.value(),
                    new Fingerprint(task.index(), 0, 0),
                    each.row().read(),
                    () -> OverviewRows.task(current, task.value()));
              }
            });
    current.tasksByService().keySet().stream()
        .filter(OneOffNames::isOneOff) // the tasks of "skep run", which belong to no real service
        .flatMap(id -> current.tasksOf(id).stream())
        .forEach(id -> putOneOff(next, current, id));
    return new Overview(current, sequenceNr + 1, next, changedIds(rows, next), services);
  }

  private void putOneOff(Map<String, Row> next, SwarmView current, TaskId id) {
    Versioned<Task> task = current.task(id).orElseThrow();
    Action read = readAction(Kind.SERVICE, ReadableViews.serviceLabels(current, task.value()));
    put(
        next,
        id.value(),
        new Fingerprint(task.index(), 0, 0),
        read,
        () -> OverviewRows.task(current, task.value()));
  }

  private ServiceEntry evaluate(
      SwarmView current,
      ServiceId id,
      Fingerprint fingerprint,
      @Nullable DeploymentId failedDeployment,
      Instant time) {
    ServiceEntry old = serviceEntries.get(id.value());
    Service service = current.service(id).orElseThrow().value();
    List<DataFault> faults = DataFault.of(current, service.name());
    if (old != null
        && old.fingerprint().equals(fingerprint)
        && old.faults().equals(faults)
        && Objects.equals(old.failedDeployment(), failedDeployment)
        && time.isBefore(old.health().validUntil())) {
      return old;
    }
    ServiceHealth health = ServiceHealth.of(current, id, time);
    ObjectNode row = OverviewRows.service(service, health).put("id", id.value());
    CanaryProgress.of(current, id)
        .ifPresent(progress -> row.set("canaries", OverviewRows.canaries(progress)));
    if (failedDeployment != null) {
      row.put("failedDeployment", failedDeployment.value());
      row.set("displayHealth", Verdicts.json(health.verdict().afterFailedDeployment()));
    }
    String json = row.toString();
    return new ServiceEntry(
        fingerprint,
        faults,
        service,
        health,
        failedDeployment,
        new Row(fingerprint, readAction(Kind.SERVICE, service.spec().labels()), json));
  }

  /** When a health verdict may next change without an event; {@link Instant#MAX} if never. */
  Instant validUntil() {
    return serviceEntries.values().stream()
        .map(each -> each.health().validUntil())
        .min(Instant::compareTo)
        .orElse(Instant.MAX);
  }

  static Action readAction(Kind kind, @Nullable Map<String, String> labels) {
    return new Action(Verb.READ, kind, labels == null ? Map.of() : labels);
  }

  private void put(
      Map<String, Row> next,
      String id,
      Fingerprint fingerprint,
      Action read,
      Supplier<ObjectNode> encode) {
    Row old = rows.get(id);
    next.put(
        id,
        old != null && old.fingerprint().equals(fingerprint) && old.read().equals(read)
            ? old
            : new Row(fingerprint, read, encode.get().put("id", id).toString()));
  }

  private static List<String> changedIds(Map<String, Row> old, Map<String, Row> next) {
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
   * Returns the changes since an earlier overview as JSON, in which removed rows are null, and
   * "whole" means that all rows are included. {@code now} is the manager's time; null to omit it.
   */
  String changesSince(Overview previous, Rights rights, @Nullable Instant now) {
    ObjectNode stacks = stacks(rights);
    StringJoiner json =
        new StringJoiner(
            ",",
            "{\"index\":" + view.index() + ",\"whole\":" + previous.rows.isEmpty() + ",\"rows\":{",
            "}"
                + (previous.rows.isEmpty() || !stacks.equals(previous.stacks(rights))
                    ? ",\"stacks\":" + stacks
                    : "")
                + (now == null ? "}" : ",\"now\":" + now.toEpochMilli() + "}"));
    for (String id :
        previous.sequenceNr == sequenceNr - 1 ? changed : changedIds(previous.rows, rows)) {
      Row row = rows.get(id);
      Row old = previous.rows.get(id);
      if (row != null && rights.allows(row.read())) {
        json.add("\"" + id + "\":" + row.json());
      } else if (old != null && rights.allows(old.read())) {
        json.add("\"" + id + "\":null");
      }
    }
    return json.toString();
  }

  /** Summarizes each stack's health, counting only the services that the client may read. */
  private ObjectNode stacks(Rights rights) {
    Map<String, List<ServiceEntry>> stacks = new TreeMap<>();
    for (ServiceEntry each : serviceEntries.values()) {
      each.service()
          .spec()
          .label(StackSpec.NAMESPACE)
          .filter(_ -> rights.allows(each.row().read()))
          .ifPresent(stack -> stacks.computeIfAbsent(stack, _ -> new ArrayList<>()).add(each));
    }
    ObjectNode json = Json.object();
    stacks.forEach(
        (name, services) -> {
          ObjectNode row = json.putObject(name).put("services", services.size());
          row.set("health", stackVerdict(services, each -> each.health().verdict()));
          if (services.stream().anyMatch(each -> each.failedDeployment() != null)) {
            row.set("displayHealth", stackVerdict(services, ServiceEntry::displayVerdict));
          }
        });
    return json;
  }

  private static ObjectNode stackVerdict(
      List<ServiceEntry> services, Function<ServiceEntry, HealthVerdict> verdict) {
    SortedMap<String, HealthVerdict> byName = new TreeMap<>();
    services.forEach(each -> byName.put(each.service().name(), verdict.apply(each)));
    return Verdicts.json(HealthVerdict.ofStack(byName));
  }
}
