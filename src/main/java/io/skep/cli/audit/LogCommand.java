package io.skep.cli.audit;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import io.skep.audit.archive.Archive;
import io.skep.audit.archive.Piece;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.ArchiveEnd;
import io.skep.cli.client.ArchiveServer;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.client.PastMoment;
import io.skep.cli.client.ServerSentEvents;
import io.skep.cli.output.EventLine;
import io.skep.cli.output.RevealOption;
import io.skep.model.UrlText;
import io.skep.model.display.PlainText;
import io.skep.model.json.PlainJson;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code skep log}: prints or follows the swarm's events, from a manager or an archive. */
@Command(
    name = "log",
    description = "Show the swarm's events in order: when, who, and what changed.")
public final class LogCommand implements Callable<Integer> {

  /** How long {@code --follow} keeps trying to reach a daemon that is unavailable. */
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private static final Duration RETRY = Duration.ofMillis(500);

  private static final int LONGEST_TAIL = 10_000;

  @Mixin private final ApiClientOptions apiClientOptions = new ApiClientOptions();
  @Mixin private final RevealOption reveal = new RevealOption();
  @Mixin private final ArchiveOptions archiveOptions = new ArchiveOptions();

  @Option(
      names = "--since",
      paramLabel = "TIME",
      description = "only events from this point in time on: " + PastMoment.FORMS)
  @Nullable String since;

  @Option(
      names = "--until",
      paramLabel = "TIME",
      description = "only events up to this point in time")
  @Nullable String until;

  @Option(
      names = "--request",
      paramLabel = "ID",
      description =
          "only the events of this request and their consequences; --json shows the ID in 'cause'")
  @Nullable String request;

  @Option(
      names = "--commands",
      description = "only the commands of users, without their consequences")
  boolean commands;

  @Option(names = "--refused", description = "only commands that were refused")
  boolean refused;

  @Option(names = "--service", paramLabel = "NAME", description = "only this service and its tasks")
  @Nullable String service;

  @Option(
      names = "--object",
      paramLabel = "NAME",
      description =
          "only the service, task, node, network, secret, config or volume with this name or ID")
  @Nullable String object;

  @Option(
      names = "--principal",
      paramLabel = "WHO",
      description = "only the events of this user, node or component of Skep")
  @Nullable String principal;

  @Option(
      names = "--after",
      paramLabel = "INDEX",
      defaultValue = "0",
      description = "only events after this index (the first column)")
  long after;

  @Option(
      names = {"-f", "--follow"},
      description = "keep running and show new events")
  boolean follow;

  @Option(
      names = {"-n", "--tail"},
      paramLabel = "N",
      description =
          "only the last N of the chosen events, at most " + LONGEST_TAIL + " (default: all)")
  String tail = "all";

  @Spec private CommandSpec spec = CommandSpec.create();

  private final Clock clock = Clock.system(ZoneId.systemDefault());

  /** Fixed at the start, so that "10m ago" means the same time after a reconnect. */
  private final Clock begun = Clock.fixed(clock.instant(), clock.getZone());

  private boolean anythingRead;
  private boolean anythingMatched;

  /** The last lines read while searching for the {@code --tail} events; null otherwise. */
  private @Nullable Deque<String> held;

  @Override
  public Integer call() {
    boolean isAll = tail.equals("all");
    if (!isAll && !(tail.matches("\\d{1,9}") && Integer.parseInt(tail) <= LONGEST_TAIL)) {
      throw new CommandFailed(
          "--tail: " + tail + " (expected: all, or a number from 0 to " + LONGEST_TAIL + ")");
    }
    held = isAll ? null : new ArrayDeque<>();
    boolean isWholeLog = after == 0 && since == null && until == null && !tail.equals("0");
    int exit = archiveOptions.open().map(this::readArchive).orElseGet(this::readSwarm);
    String name = service == null ? object : service;
    if (isWholeLog && !anythingMatched && name != null && !apiClientOptions.json) {
      var _ =
          isFine(
              Optional.of(
                  "no event of "
                      + name
                      + " matches; the objects of a stack are called STACK_NAME"));
    }
    return exit;
  }

  /** Reads the archive's files (pieces). Skips a missing or damaged one, and then returns 1. */
  private int readArchive(Archive archive) {
    if (follow) {
      throw new CommandFailed(
          "--follow: an archive gets no new events (expected: one of the two options)");
    }
    Optional<String> first = Optional.ofNullable(since).map(text -> PastMoment.since(text, begun));
    Optional<String> last = Optional.ofNullable(until).map(text -> PastMoment.until(text, begun));
    List<Piece> chain = ArchiveOptions.chain(archive, spec.commandLine().getErr());
    if (first.filter(moment -> ArchiveOptions.endsBefore(chain.getLast(), moment)).isPresent()) {
      throw ArchiveOptions.after(chain.getLast(), "--since " + since);
    }
    boolean isWhole = true;
    long before = 0;
    try (ArchiveServer server = ArchiveServer.load()) {
      for (Piece piece : chain) {
        if (piece.last() > after
            && first.filter(moment -> ArchiveOptions.endsBefore(piece, moment)).isEmpty()) {
          boolean wantsEarlier =
              after + 1 < piece.first()
                  && first
                      .flatMap(ArchiveOptions::index)
                      .filter(index -> index >= piece.first())
                      .isEmpty();
          isWhole &= isFine(ArchiveOptions.gap(before, piece).filter(_ -> wantsEarlier));
          isWhole &= isFine(readPiece(server, archive, piece));
        }
        if (last.filter(moment -> !ArchiveOptions.endsBefore(piece, moment)).isPresent()) {
          break;
        }
        before = piece.last();
      }
    }
    printHeld();
    return isWhole ? 0 : 1;
  }

  private Optional<String> readPiece(ArchiveServer server, Archive archive, Piece piece) {
    ArchiveServer.Served served;
    try {
      served = server.serve(archive, piece, Long.toString(piece.last()));
    } catch (CommandFailed e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
    after = Math.max(after, piece.first() - 1);
    try (ApiClient apiClient = ApiClient.streaming(served.endpoint())) {
      read(apiClient);
    }
    return Optional.empty();
  }

  /** Prints the problem, if there is one, and returns true if there is none. */
  private boolean isFine(Optional<String> problem) {
    problem.ifPresent(
        words -> spec.commandLine().getErr().println("skep: " + PlainText.line(words)));
    spec.commandLine().getErr().flush();
    return problem.isEmpty();
  }

  private int readSwarm() {
    Instant lastHeard = clock.instant();
    try (ApiClient apiClient = apiClientOptions.stream()) {
      request = request == null ? null : parts(apiClient, request);
      long first = held == null ? after : readTail(apiClient, held);
      ArchiveEnd.of(apiClient)
          .filter(end -> isAskedFor(end, first))
          .ifPresent(end -> end.note(spec.commandLine().getErr()));
      if (printHeld() && !follow) {
        return 0;
      }
      do {
        try {
          read(apiClient);
          lastHeard = clock.instant();
        } catch (CommandFailed e) {
          boolean gone = e.status() == 0 || e.status() == 503;
          boolean hopeless = lastHeard.plus(PATIENCE).isBefore(clock.instant());
          if (!follow || !anythingRead || !gone || hopeless) {
            throw e;
          }
        }
        if (follow) {
          LockSupport.parkNanos(RETRY.toNanos());
        }
      } while (follow);
    }
    return 0;
  }

  /** Reads ever longer suffixes of the log until one has enough matches; returns its start. */
  private long readTail(ApiClient apiClient, Deque<String> lines) {
    long least = after;
    int wanted = Integer.parseInt(tail);
    // With --since or --request, the daemon finds the start itself, so one read is enough.
    long last = since == null && request == null ? lastIndex(apiClient) : 0;
    for (long length = wanted + 1L; ; length *= 16) {
      long first = Math.max(least, last - length);
      after = first;
      lines.clear();
      read(apiClient);
      if (lines.size() == wanted || first == least) {
        return first;
      }
    }
  }

  /** Returns the last event's index; 0 if the manager has no leader or runs an older release. */
  private static long lastIndex(ApiClient apiClient) {
    try {
      return apiClient.get("/skep/v1/retention").path("last").asLong();
    } catch (CommandFailed _) {
      return 0;
    }
  }

  /** Prints the buffered tail, and returns whether {@code --tail} was given. */
  private boolean printHeld() {
    if (held == null) {
      return false;
    }
    held.forEach(spec.commandLine().getOut()::println);
    held = null;
    return true;
  }

  private boolean isAskedFor(ArchiveEnd end, long first) {
    return first < end.index()
        && (since == null
            || !ArchiveOptions.isBefore(end.index(), end.time(), PastMoment.since(since, begun)));
  }

  /** Expands the ID of a stack command (with "@") to its request IDs; keeps other IDs. */
  private static String parts(ApiClient apiClient, String id) {
    return id.indexOf('@') < 0
        ? id
        : apiClient
            .get("/skep/v1/undo?request=" + UrlText.encode(id))
            .at("/stacks/0/requests")
            .valueStream()
            .map(JsonNode::asText)
            .collect(Collectors.joining(","));
  }

  /**
   * Reads until the stream ends, and advances {@code after} so that the next call resumes there.
   */
  private void read(ApiClient apiClient) {
    try (Response response = apiClient.open(reveal.in(path()))) {
      anythingRead = true;
      var _ = ServerSentEvents.read(response.getBody(), this::print);
    } catch (IOException e) {
      if (!follow || held != null) {
        throw new CommandFailed("the log broke off after index " + after + ": " + e.getMessage());
      }
    }
  }

  private void print(String id, String data) {
    anythingMatched = true;
    try {
      String line = apiClientOptions.json ? data : EventLine.of(PlainJson.MAPPER.readTree(data));
      if (held == null) {
        spec.commandLine().getOut().println(line);
      } else {
        held.add(line);
        if (held.size() > Integer.parseInt(tail)) {
          held.remove();
        }
      }
      if (!id.isEmpty()) {
        after = Long.parseLong(id);
      }
    } catch (JsonProcessingException | NumberFormatException e) {
      throw new CommandFailed("not an event: " + id + " " + data);
    }
  }

  private String path() {
    StringBuilder path = new StringBuilder("/skep/v1/events?after=").append(after);
    append(path, "follow", follow && held == null ? "true" : null);
    append(path, "told", apiClientOptions.json ? null : "true");
    append(path, "service", service);
    append(path, "object", object);
    append(path, "principal", principal);
    append(path, "since", since == null ? null : PastMoment.since(since, begun));
    append(path, "until", until == null ? null : PastMoment.until(until, begun));
    append(path, "request", request);
    append(path, "commands", commands ? "true" : null);
    append(path, "refused", refused ? "true" : null);
    return path.toString();
  }

  static void append(StringBuilder path, String name, @Nullable String value) {
    if (value != null) {
      path.append('&').append(name).append('=');
      path.append(UrlText.encode(value));
    }
  }
}
