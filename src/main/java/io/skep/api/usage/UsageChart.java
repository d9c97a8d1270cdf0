package io.skep.api.usage;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.http.Json;
import io.skep.audit.history.DisplayNames;
import io.skep.model.NodeId;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.UsageReport;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The time axis of a chart of CPU and memory usage, and the JSON of its data. All times are in
 * milliseconds; {@code end} is the end of the last step, which is still in progress.
 */
record UsageChart(long now, long end, long step, int points) {
  private static final int MAX_POINTS = 240;

  /** Returns the axis for the span up to now. Steps are aligned, so repeated requests agree. */
  static UsageChart of(Instant now, Duration span, Duration sampleInterval) {
    long step =
        sampleInterval.toMillis()
            * Math.ceilDiv(span.toMillis(), MAX_POINTS * sampleInterval.toMillis());
    return new UsageChart(
        now.toEpochMilli(),
        Math.ceilDiv(now.toEpochMilli(), step) * step,
        step,
        (int) Math.ceilDiv(span.toMillis(), step));
  }

  Instant from() {
    return Instant.ofEpochMilli(end - points * step);
  }

  /** Returns the request to nodes, with a series for up to {@code slots} replicas per service. */
  AgentQuestion.ReadUsage usageQuery(List<String> services, int slots) {
    return new AgentQuestion.ReadUsage(services, slots, now, end, step, points);
  }

  /** Returns the timestamps, the summed usage, and the nodes that did not report. */
  ObjectNode json(SwarmView view, Map<String, AgentAnswer> answers) {
    ObjectNode json =
        Json.object().put("from", from().toEpochMilli()).put("to", end).put("step", step);
    ArrayNode times = json.putArray("times");
    for (int i = points - 1; i >= 0; i--) {
      times.add(end - i * step);
    }
    List<UsageReport.Points> totals = new ArrayList<>();
    ArrayNode missing = json.putArray("missing");
    new TreeMap<>(answers)
        .forEach(
            (node, answer) -> {
              if (answer instanceof UsageReport report) {
                totals.add(report.total());
              } else {
                missing
                    .addObject()
                    .put("node", new DisplayNames(view).node(new NodeId(node)))
                    .put(
                        "reason",
                        answer instanceof AgentAnswer.Unable(String why)
                            ? why
                            : "it gave no report");
              }
            });
    putSum(json.putObject("total"), totals);
    return json;
  }

  /** Adds the arrays {@code cpu} and {@code memory}: the sum of the parts per step, or null. */
  void putSum(ObjectNode json, List<UsageReport.Points> parts) {
    ArrayNode cpu = json.putArray("cpu");
    ArrayNode memory = json.putArray("memory");
    for (int i = 0; i < points; i++) {
      sum(parts, UsageReport.Points::microCpus, i)
          .ifPresentOrElse(sum -> cpu.add(sum / 1e6), cpu::addNull);
      sum(parts, UsageReport.Points::memory, i).ifPresentOrElse(memory::add, memory::addNull);
    }
  }

  private static OptionalLong sum(
      List<UsageReport.Points> parts, Function<UsageReport.Points, List<Long>> metric, int index) {
    return parts.stream()
        .map(metric)
        .filter(values -> index < values.size())
        .mapToLong(values -> values.get(index))
        .filter(value -> value >= 0) // Negative: no sample in this step.
        .reduce(Long::sum);
  }
}
