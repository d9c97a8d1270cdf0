package io.skep.cli.whatif;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.output.Table;
import io.skep.cli.output.TimeText;
import java.io.PrintWriter;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;

/**
 * Prints the report of {@code skep what-if}, which compares what happened (the JSON fields named
 * {@code was}) with a simulation ({@code would}). A {@code shortage} is time with too few running
 * tasks, and {@code open} means that a task would still wait for a node at the end.
 */
final class WhatIfText {
  private static final int GIB_SHIFT = 30;

  private WhatIfText() {}

  static void print(PrintWriter out, JsonNode report) {
    out.printf(
        "From %s to %s: %d events.%n",
        TimeText.dateTime(report.path("from").asText()),
        TimeText.dateTime(report.path("to").asText()),
        report.path("events").asLong());
    out.printf(
        "Without changes, the replay places %d of %d tasks as recorded.%n",
        report.at("/fidelity/same").asLong(), report.at("/fidelity/placements").asLong());
    out.println();
    printTotals(out, report.path("was"), report.path("would"));
    printMoved(out, report.path("moved"));
    printWaits(out, report.path("waits"));
    printShortages(out, report.path("shortages"));
    printLoads(out, report.path("nodes"));
    if (report.path("omitted").asLong() > 0) {
      out.printf("%n%d more differences are not shown.%n", report.path("omitted").asLong());
    }
  }

  private static void printTotals(PrintWriter out, JsonNode actual, JsonNode simulated) {
    Table table = new Table("", "WAS", "WOULD BE");
    addCountRow(table, "nodes at the end", "nodes", actual, simulated);
    addCountRow(table, "tasks placed", "placements", actual, simulated);
    addTimeRow(table, "tasks waited for a node", "waited", actual, simulated);
    addCountRow(table, "tasks wait at the end", "waiting", actual, simulated);
    addTimeRow(table, "services had too few tasks", "shortage", actual, simulated);
    table.print(out);
  }

  private static void addCountRow(
      Table table, String label, String field, JsonNode actual, JsonNode simulated) {
    table.add(label, actual.path(field).asText(), simulated.path(field).asText());
  }

  private static void addTimeRow(
      Table table, String label, String field, JsonNode actual, JsonNode simulated) {
    table.add(label, formatDuration(actual.path(field)), formatDuration(simulated.path(field)));
  }

  private static void printMoved(PrintWriter out, JsonNode moved) {
    Table table = new Table("TASK", "WAS ON", "WOULD BE ON", "FOR");
    for (JsonNode task : moved) {
      table.add(
          task.path("task").asText(),
          task.path("was").asText(),
          task.path("would").asText(),
          formatDuration(task.path("seconds")));
    }
    print(out, table, moved);
  }

  private static void printWaits(PrintWriter out, JsonNode waits) {
    Table table = new Table("TASK", "WAITED", "WOULD WAIT", "AT THE END", "REASON");
    for (JsonNode task : waits) {
      table.add(
          task.path("task").asText(),
          formatDuration(task.path("was")),
          formatDuration(task.path("would")),
          task.path("open").asBoolean() ? "waits" : "placed",
          task.path("reason").asText());
    }
    print(out, table, waits);
  }

  private static void printShortages(PrintWriter out, JsonNode shortages) {
    Table table =
        new Table("SERVICE", "HAD TOO FEW TASKS FOR", "WOULD HAVE FOR", "MISSING AT MOST");
    for (JsonNode service : shortages) {
      table.add(
          service.path("service").asText(),
          formatDuration(service.path("was")),
          formatDuration(service.path("would")),
          service.path("missing").asText());
    }
    print(out, table, shortages);
  }

  private static void printLoads(PrintWriter out, JsonNode nodes) {
    Table table =
        new Table("NODE", "CPUS", "RESERVED", "WOULD BE", "MEMORY", "RESERVED", "WOULD BE");
    for (JsonNode node : nodes) {
      table.add(
          node.path("node").asText(),
          cpus(node.path("nanoCpus")),
          cpus(node.path("nanoCpusWas")),
          cpus(node.path("nanoCpusWould")),
          memory(node.path("memoryBytes")),
          memory(node.path("memoryBytesWas")),
          memory(node.path("memoryBytesWould")));
    }
    print(out, table, nodes);
  }

  private static void print(PrintWriter out, Table table, JsonNode rows) {
    if (!rows.isEmpty()) {
      out.println();
      table.print(out);
    }
  }

  private static String cpus(JsonNode nanos) {
    return rounded(BigDecimal.valueOf(nanos.asLong(), 9));
  }

  private static String memory(JsonNode bytes) {
    return rounded(
            BigDecimal.valueOf(bytes.asLong())
                .divide(BigDecimal.valueOf(1L << GIB_SHIFT), 2, RoundingMode.HALF_UP))
        + "g";
  }

  private static String rounded(BigDecimal number) {
    BigDecimal rounded = number.setScale(2, RoundingMode.HALF_UP);
    return rounded.signum() == 0 ? "0" : rounded.stripTrailingZeros().toPlainString();
  }

  /** Formats seconds with the two largest units, such as {@code 2h 5m}. */
  static String formatDuration(JsonNode seconds) {
    Duration time = Duration.ofSeconds(Math.round(seconds.asDouble()));
    if (time.toDays() > 0) {
      return time.toDays() + "d " + time.toHoursPart() + "h";
    }
    if (time.toHours() > 0) {
      return time.toHours() + "h " + time.toMinutesPart() + "m";
    }
    return time.toMinutes() > 0
        ? time.toMinutes() + "m " + time.toSecondsPart() + "s"
        : time.toSeconds() + "s";
  }
}
