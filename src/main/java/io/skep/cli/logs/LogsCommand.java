package io.skep.cli.logs;

import com.github.dockerjava.transport.DockerHttpClient.Response;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.client.ServiceNames;
import io.skep.cli.client.ServiceNames.SelectedService;
import io.skep.external.process.ExitHooks;
import io.skep.model.input.MomentParser;
import io.skep.model.input.When;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code skep logs}: merges the logs of services, with a thread that reads each. */
@Command(
    name = "logs",
    description = {
      "Show the output of the containers of stacks or services on all nodes, merged by time.",
      "Exit code: 1 if some of it could not be read, as from a node that is down."
    })
public final class LogsCommand implements Callable<Integer> {
  private static final int MAX_SERVICES = 200;

  /** When following, lines that arrive within this time are sorted together. */
  private static final Duration PRINT_INTERVAL = Duration.ofMillis(200);

  /** When following, the old lines count as complete once none has arrived for this long. */
  private static final Duration BACKLOG_TIMEOUT = Duration.ofSeconds(1);

  /** When following, how often to check for nodes whose logs cannot be read. */
  private static final Duration GAP_POLL_INTERVAL = Duration.ofSeconds(15);

  @Mixin private final ApiClientOptions api = new ApiClientOptions();
  @Mixin private final ServiceNames names = new ServiceNames();

  @Option(
      names = {"-f", "--follow"},
      description = "go on with new lines, also of tasks that start later")
  boolean follow;

  @Option(
      names = {"-n", "--tail"},
      paramLabel = "N",
      description = "only the last N lines of each container (default: all)")
  String tail = "all";

  @Option(
      names = "--since",
      paramLabel = "TIME",
      description = "only lines from this time on, such as 10m or 2026-01-31T10:00:00Z")
  @Nullable String since;

  @Option(
      names = {"-t", "--timestamps"},
      description = "show the time of each line")
  boolean timestamps;

  @Spec private CommandSpec spec = CommandSpec.create();

  private final SortedLines lines = new SortedLines(SortedLines.BATCH_BYTES);
  private final Queue<String> warnings = new ConcurrentLinkedQueue<>();
  private final Instant startedAt = Instant.now();
  private volatile long lastBacklogNanos = System.nanoTime();

  @Override
  public Integer call() throws InterruptedException {
    String query = query();
    PrintWriter out = spec.commandLine().getOut();
    PrintWriter err = spec.commandLine().getErr();
    try (ApiClient client = api.connect()) {
      List<SelectedService> services = services(client);
      LogPrinter printer =
          new LogPrinter(
              out, api.json, timestamps, services.stream().map(SelectedService::name).toList());
      CountDownLatch openStreams = new CountDownLatch(services.size());
      for (SelectedService service : services) {
        Thread.ofPlatform().daemon().start(() -> read(client, service, query, openStreams));
      }
      Thread gaps =
          Thread.ofPlatform()
              .daemon()
              .unstarted(() -> pollGaps(new LogGaps(client, services, err)));
      if (follow) {
        gaps.start();
      }
      boolean readAllLogs = true;
      // checkError() is true once a reader of the output, such as head, has exited.
      for (boolean isDone = false; !isDone && !out.checkError(); ) {
        isDone = openStreams.await(PRINT_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        if (isDone
            || (follow && System.nanoTime() - lastBacklogNanos > BACKLOG_TIMEOUT.toNanos())) {
          lines.drain(printer::print);
          out.flush();
          for (String warning = warnings.poll(); warning != null; warning = warnings.poll()) {
            err.println(warning);
            readAllLogs = false;
          }
        }
      }
      gaps.interrupt();
      return readAllLogs ? 0 : 1;
    }
  }

  private List<SelectedService> services(ApiClient client) {
    List<SelectedService> services =
        names.resolve(client).stream()
            .map(each -> new SelectedService(each.id(), each.name(), each.stack(), true))
            .distinct()
            .toList();
    if (services.size() > MAX_SERVICES) {
      throw new CommandFailed(
          "%d services (expected: at most %d)".formatted(services.size(), MAX_SERVICES));
    }
    return services;
  }

  private String query() {
    if (!tail.matches("all|\\d{1,18}")) {
      throw new CommandFailed("--tail: " + tail + " (expected: a number of lines, or all)");
    }
    return "?stdout=1&stderr=1&timestamps=1&details=1&follow=%s&tail=%s&since=%s"
        .formatted(follow, tail, since == null ? "0" : epochSeconds(since));
  }

  private String epochSeconds(String text) {
    if (new MomentParser(startedAt, ZoneId.systemDefault()).parse(text).orElse(null)
        instanceof When.Time(Instant first, _)) {
      return first.isBefore(Instant.EPOCH)
          ? "0"
          : "%d.%09d".formatted(first.getEpochSecond(), first.getNano());
    }
    throw new CommandFailed(
        "--since: "
            + text
            + " (expected: a duration such as 10m, or a time such as 2026-01-31T10:00:00Z)");
  }

  /** Reads one service's log with its own client, as a client has few connections over SSH. */
  private void read(
      ApiClient lookupClient, SelectedService service, String query, CountDownLatch openStreams) {
    LogReader reader =
        new LogReader(
            new SlotNames(lookupClient, service.name())::of,
            this::add,
            reason -> warnings.add(LogGaps.warning(service.name(), reason)));
    try (ApiClient client = api.streamingClient();
        Response log = client.open("/services/" + service.id() + "/logs" + query)) {
      if (String.valueOf(log.getHeader("Content-Type")).contains("raw-stream")) {
        reader.readText(log.getBody());
      } else {
        reader.readFrames(log.getBody());
      }
    } catch (IOException | RuntimeException e) {
      if (!ExitHooks.isExiting()) {
        reader
            .errors()
            .accept(
                e instanceof IOException
                    ? "the connection was lost"
                    : String.valueOf(e.getMessage()));
      }
    } finally {
      openStreams.countDown();
    }
  }

  private void add(LogLine line) {
    if (line.time().isBefore(startedAt)) {
      lastBacklogNanos = System.nanoTime();
    }
    lines.add(line);
  }

  private static void pollGaps(LogGaps gaps) {
    try {
      while (true) {
        gaps.report();
        Thread.sleep(GAP_POLL_INTERVAL);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
