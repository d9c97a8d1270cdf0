package io.skep.api.health;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.access.Action;
import io.skep.access.Kind;
import io.skep.access.Rights;
import io.skep.access.Verb;
import io.skep.api.http.Json;
import io.skep.audit.history.DisplayNames;
import io.skep.diagnosis.verdict.HealthVerdict;
import io.skep.diagnosis.verdict.ServiceHealth;
import io.skep.model.Immutable;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.display.PlainText;
import io.skep.state.SwarmView;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/** Finds unhealthy services and nodes, and renders health verdicts (state and reason) as JSON. */
public final class Verdicts {
  private Verdicts() {}

  public static ObjectNode json(HealthVerdict verdict) {
    ObjectNode json =
        Json.object()
            .put("state", verdict.state().toString())
            .put("rank", List.of(HealthVerdict.State.values()).indexOf(verdict.state()))
            .put("code", verdict.code())
            .put("reason", verdict.reason());
    TaskId task = verdict.task();
    return task == null ? json : json.put("task", task.value());
  }

  /** Returns the services that need attention and that a client may read, by name. */
  static SortedMap<String, HealthVerdict> unhealthyServices(
      SwarmView view, Rights rights, Instant now) {
    SortedMap<String, HealthVerdict> unhealthy = new TreeMap<>();
    view.services()
        .forEach(
            (id, entry) -> {
              Map<String, String> labels = Immutable.sortedOrEmpty(entry.value().spec().labels());
              if (rights.allows(new Action(Verb.READ, Kind.SERVICE, labels))) {
                HealthVerdict verdict = ServiceHealth.of(view, id, now).verdict();
                if (verdict.needsAttention()) {
                  unhealthy.put(entry.value().name(), verdict);
                }
              }
            });
    return unhealthy;
  }

  /** Returns the failing or degraded nodes by name; empty without the right to read nodes. */
  static List<Map.Entry<String, HealthVerdict>> unhealthyNodes(SwarmView view, Rights rights) {
    Function<NodeId, String> names = new DisplayNames(view).nodeNamer();
    return !rights.allows(new Action(Verb.READ, Kind.NODE))
        ? List.of()
        : view.nodes().entrySet().stream()
            // The task count (0) only matters for a draining node, which needs no attention.
            .map(each -> Map.entry(each.getKey(), HealthVerdict.ofNode(each.getValue().value(), 0)))
            .filter(each -> each.getValue().needsAttention())
            .map(each -> Map.entry(PlainText.line(names.apply(each.getKey())), each.getValue()))
            .sorted(Map.Entry.comparingByKey())
            .toList();
  }
}
