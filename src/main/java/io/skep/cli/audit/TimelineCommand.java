package io.skep.cli.audit;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.client.PastMoment;
import io.skep.cli.client.ServerSentEvents;
import io.skep.cli.output.RevealOption;
import io.skep.cli.output.TimeText;
import io.skep.model.UrlText;
import io.skep.model.input.DurationText;
import io.skep.model.input.When;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code skep timeline}: shows the events around a point in time, each below its cause. */
@Command(
    name = "timeline",
    description = {
      "Show what happened around a point in time, each event below the one that caused it.",
      "By default, the point in time is the last failure of a task or node in the past day."
    })
public final class TimelineCommand implements Callable<Integer> {
  private static final Duration FAILURE_SEARCH_WINDOW = Duration.ofDays(1);
  private static final String EVENT_PREFIX = "event:";

  /** Limits indentation, because a crash-looping task makes a chain of thousands of causes. */
  private static final int MAX_INDENT_DEPTH = 10;

  @Mixin private final ApiClientOptions apiClientOptions = new ApiClientOptions();
  @Mixin private final RevealOption reveal = new RevealOption();

  @Option(
      names = "--at",
      paramLabel = "TIME",
      description = "the point in time: " + PastMoment.FORMATS_HELP)
  @Nullable String at;

  @Option(
      names = "--before",
      paramLabel = "DURATION",
      defaultValue = "30s",
      description = "how long before the point in time to begin (default: ${DEFAULT-VALUE})")
  String before = "";

  @Option(
      names = "--after",
      paramLabel = "DURATION",
      defaultValue = "30s",
      description = "how long after the point in time to end (default: ${DEFAULT-VALUE})")
  String after = "";

  @Option(names = "--service", paramLabel = "NAME", description = "only this service and its tasks")
  @Nullable String service;

  @Spec private CommandSpec spec = CommandSpec.create();

  private final Clock clock = Clock.system(ZoneId.systemDefault());

  @Override
  public Integer call() throws IOException {
    try (ApiClient apiClient = apiClientOptions.streamingClient()) {
      When.Time moment = // a range from first to last, such as a whole second
          at == null ? When.Time.exactly(lastFailure(apiClient)) : time(apiClient, at);
      List<JsonNode> events = new ArrayList<>();
      read(
          apiClient,
          moment.first().minus(parseDuration("before", before)),
          moment.last().plus(parseDuration("after", after)),
          events::add);
      PrintWriter out = spec.commandLine().getOut();
      if (apiClientOptions.json) {
        events.forEach(out::println);
      } else if (events.isEmpty()) {
        out.println("nothing happened then");
      } else {
        lines(events).forEach(out::println);
      }
      out.flush();
      return 0;
    }
  }

  /** Parses the duration of an option. A number without a unit is in seconds. */
  private static Duration parseDuration(String option, String text) {
    if (text.matches("-?[0-9]{1,10}")) {
      return Duration.ofSeconds(Long.parseLong(text));
    }
    return DurationText.parse(text)
        .orElseThrow(
            () ->
                new CommandFailed(
                    option + ": " + text + " (expected: " + DurationText.EXPECTED + ")"));
  }

  private When.Time time(ApiClient apiClient, String text) throws IOException {
    return switch (PastMoment.parse(text, clock)) {
      case When.Time time -> time;
      case When.Event(long index) -> When.Time.exactly(EventTimeLookup.of(apiClient, index));
    };
  }

  private Instant lastFailure(ApiClient apiClient) throws IOException {
    Instant now = clock.instant();
    AtomicReference<String> last = new AtomicReference<>("");
    read(
        apiClient,
        now.minus(FAILURE_SEARCH_WINDOW),
        now,
        event -> {
          if (isFailure(event.at("/told/what").asText())) {
            last.set(event.path("time").asText());
          }
        });
    if (last.get().isEmpty()) {
      throw new CommandFailed("nothing has failed within a day; use --at TIME");
    }
    return Instant.parse(last.get());
  }

  public static boolean isFailure(String summary) {
    return summary.matches("\\w+ -> (failed|rejected|orphaned|down|(rollback_)?paused)\\b.*");
  }

  /** Reads the events in a time range. {@code told=true} adds a readable summary to each. */
  private void read(ApiClient apiClient, Instant from, Instant to, Consumer<JsonNode> each)
      throws IOException {
    StringBuilder path =
        new StringBuilder("/skep/v1/events?told=true&since=")
            .append(UrlText.encode(from.toString()));
    path.append("&until=").append(UrlText.encode(to.toString()));
    if (service != null) {
      path.append("&service=").append(UrlText.encode(service));
    }
    try (Response response = apiClient.open(reveal.applyTo(path.toString()))) {
      ServerSentEvents.read(
          response.getBody(), (id, data) -> each.accept(ServerSentEvents.json(data)));
    }
  }

  /** Formats the events as a tree. Events whose cause is not in the list are the roots. */
  public static List<String> lines(List<JsonNode> events) {
    Map<Long, JsonNode> byIndex = new TreeMap<>();
    events.forEach(event -> byIndex.put(event.path("index").asLong(), event));
    Map<Long, List<Long>> effects = new TreeMap<>();
    Set<Long> roots = new TreeSet<>();
    byIndex.forEach(
        (index, event) -> {
          String cause = event.path("cause").asText();
          long causeIndex =
              cause.startsWith(EVENT_PREFIX)
                  ? Long.parseLong(cause.substring(EVENT_PREFIX.length()))
                  : 0;
          if (byIndex.containsKey(causeIndex)) {
            effects.computeIfAbsent(causeIndex, missing -> new ArrayList<>()).add(index);
          } else {
            roots.add(index);
          }
        });
    List<String> lines = new ArrayList<>();
    // Iterative, because the chain of a crash-looping task would overflow the stack.
    Deque<TreeNode> pending = new ArrayDeque<>();
    roots.forEach(index -> pending.add(new TreeNode(index, 0)));
    while (!pending.isEmpty()) {
      TreeNode node = pending.removeFirst();
      lines.add(line(Objects.requireNonNull(byIndex.get(node.index())), node));
      effects
          .getOrDefault(node.index(), List.of())
          .reversed()
          .forEach(effect -> pending.addFirst(new TreeNode(effect, node.depth() + 1)));
    }
    return lines;
  }

  private record TreeNode(long index, int depth) {}

  private static String line(JsonNode event, TreeNode node) {
    return "%7d  %s  %s%s  %s"
        .formatted(
            node.index(),
            TimeText.dateTime(event.path("time").asText()),
            "  ".repeat(Math.min(node.depth(), MAX_INDENT_DEPTH)),
            event.at("/told/subject").asText(),
            event.at("/told/what").asText())
        .stripTrailing();
  }
}
