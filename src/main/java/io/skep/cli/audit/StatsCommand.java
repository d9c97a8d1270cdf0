package io.skep.cli.audit;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.ArchiveEnd;
import io.skep.cli.client.PastMoment;
import io.skep.cli.output.Table;
import io.skep.cli.output.TimeText;
import io.skep.model.UrlText;
import java.io.PrintWriter;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code skep stats}: shows the availability, restarts and updates of services, by week. */
@Command(
    name = "stats",
    description = {
      "Show the availability, restarts and updates of services, by week.",
      "By default, this week and the three before it are shown."
    },
    footer = {
      "",
      "AVAILABLE  The share of time with at least one running task, counted while",
      "           the service should have had one. A task runs if 'docker service ls'",
      "           counts it, so not while its node is down.",
      "COMPLETE   The share of the same time in which all desired tasks ran.",
      "RESTARTS   Tasks that replaced one that ended unplanned or lost its node.",
      "           Updates, drains, changed constraints and periodic runs do not count.",
      "UPDATES    Finished rolling updates. Paused or rolled-back ones count as failed.",
      "RECOVERY   The median and the longest time from a failure that left too few",
      "           tasks until all ran again, counted in the week of the failure.",
      "",
      "Time during which a service is scaled to 0 does not count. For jobs, only",
      "restarts are shown. Weeks begin on Monday, 00:00 UTC.",
    })
public final class StatsCommand implements Callable<Integer> {
  @Mixin private final ApiClientOptions apiClientOptions = new ApiClientOptions();

  @Option(names = "--service", paramLabel = "NAME", description = "only this service")
  @Nullable String service;

  @Option(
      names = "--since",
      paramLabel = "TIME",
      description =
          "begin with the week of this point in time: a week (2026-W05), "
              + PastMoment.FORMATS_HELP)
  @Nullable String since;

  @Option(
      names = "--until",
      paramLabel = "TIME",
      description = "end with the week of this point in time")
  @Nullable String until;

  @Spec private CommandSpec spec = CommandSpec.create();

  private final Clock clock = Clock.system(ZoneId.systemDefault());

  @Override
  public Integer call() {
    // No read timeout, because the manager may have to read years of events.
    try (ApiClient apiClient = apiClientOptions.streamingClient()) {
      JsonNode response = apiClient.get(path());
      PrintWriter out = spec.commandLine().getOut();
      // The "horizon" is the time before which the history was removed; empty if it is complete.
      String historyStart = response.path("horizon").asText();
      if (!apiClientOptions.json && !historyStart.isEmpty()) {
        PrintWriter err = spec.commandLine().getErr();
        err.printf(
            "The retention has %s the history before %s.%n",
            ArchiveEnd.of(apiClient).isPresent() ? "archived" : "removed",
            TimeText.dateTime(historyStart));
        err.flush();
      }
      if (apiClientOptions.json) {
        out.println(response.toPrettyString());
      } else if (response.path("weeks").isEmpty()) {
        boolean isBeforeHistory =
            !historyStart.isEmpty() && response.path("from").equals(response.path("to"));
        out.println(isBeforeHistory ? "nothing is known of that time" : "no service ran then");
      } else {
        Table table =
            new Table(
                "SERVICE", "WEEK", "AVAILABLE", "COMPLETE", "RESTARTS", "UPDATES", "RECOVERY");
        response.path("weeks").forEach(week -> addRow(table, week));
        table.print(out);
      }
      out.flush();
      return 0;
    }
  }

  private String path() {
    List<String> query = new ArrayList<>();
    if (service != null) {
      query.add("service=" + UrlText.encode(service));
    }
    if (since != null) {
      query.add("since=" + UrlText.encode(PastMoment.since(since, clock)));
    }
    if (until != null) {
      query.add("until=" + UrlText.encode(PastMoment.until(until, clock)));
    }
    return "/skep/v1/stats" + (query.isEmpty() ? "" : "?") + String.join("&", query);
  }

  private static void addRow(Table table, JsonNode week) {
    long failed = week.path("failedUpdates").asLong();
    table.add(
        week.path("service").asText(),
        week.path("week").asText(),
        percent(week.path("availability")),
        percent(week.path("completeness")),
        week.path("restarts").asText(),
        week.path("updates").asText() + (failed == 0 ? "" : ", " + failed + " failed"),
        recovery(week));
  }

  /** Formats a fraction as a percentage, rounded down so that 100 % means no downtime at all. */
  static String percent(JsonNode fraction) {
    return fraction.isMissingNode()
        ? "-"
        : String.format(Locale.ROOT, "%.3f %%", Math.floor(fraction.asDouble() * 100_000) / 1000);
  }

  private static String recovery(JsonNode week) {
    List<String> parts = new ArrayList<>();
    if (week.path("recoveries").asLong() > 0) {
      parts.add(duration(week.path("medianRecoverySeconds").asDouble()));
    }
    if (week.path("recoveries").asLong() > 1) {
      parts.add("at most " + duration(week.path("longestRecoverySeconds").asDouble()));
    }
    if (week.has("failingSince")) {
      String time = week.path("failingSince").asText();
      parts.add("failing since " + TimeText.brief(time, Instant.now(), ZoneId.systemDefault()));
    }
    return parts.isEmpty() ? "-" : String.join(", ", parts);
  }

  /** Formats a duration in its two largest units: {@code 4.2s}, {@code 3m10s}, {@code 2d5h}. */
  static String duration(double seconds) {
    Duration rounded = Duration.ofSeconds(Math.round(seconds));
    if (rounded.toMinutes() == 0) {
      return String.format(Locale.ROOT, "%.1fs", seconds);
    }
    if (rounded.toHours() == 0) {
      return rounded.toMinutes() + "m" + rounded.toSecondsPart() + "s";
    }
    return rounded.toDays() == 0
        ? rounded.toHours() + "h" + rounded.toMinutesPart() + "m"
        : rounded.toDays() + "d" + rounded.toHoursPart() + "h";
  }
}
