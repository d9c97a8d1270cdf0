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
  private static final Duration RECONNECT_TIMEOUT = Duration.ofMinutes(1);

  private static final Duration RETRY_DELAY = Duration.ofMillis(500);
  private static final int MAX_TAIL = 10_000;

  @Mixin private final ApiClientOptions apiClientOptions = new ApiClientOptions();
  @Mixin private final RevealOption reveal = new RevealOption();
  @Mixin private final ArchiveOptions archiveOptions = new ArchiveOptions();

  @Option(
      names = "--since",
      paramLabel = "TIME",
      description = "only events from this point in time on: " + PastMoment.FORMATS_HELP)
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
  long afterIndex;

  @Option(
      names = {"-f", "--follow"},
      description = "keep running and show new events")
  boolean follow;

  @Option(
      names = {"-n", "--tail"},
      paramLabel = "N",
      description = "only the last N of the chosen events, at most " + MAX_TAIL + " (default: all)")
  String tail = "all";

  @Spec private CommandSpec spec = CommandSpec.create();

  private final Clock clock = Clock.system(ZoneId.systemDefault());

  /** Fixed at the start, so that "10m ago" means the same time after a reconnect. */
  private final Clock startClock = Clock.fixed(clock.instant(), clock.getZone());

  private boolean hasConnected;
  private boolean hasMatch;

  /** The last lines read while searching for the {@code --tail} events; null otherwise. */
  private @Nullable Deque<String> tailBuffer;

  @Override
  public Integer call() {
    boolean isAll = tail.equals("all");
    if (!isAll && !(tail.matches("\\d{1,9}") && Integer.parseInt(tail) <= MAX_TAIL)) {
      throw new CommandFailed(
          "--tail: " + tail + " (expected: all, or a number from 0 to " + MAX_TAIL + ")");
    }
    tailBuffer = isAll ? null : new ArrayDeque<>();
    boolean isFullLog = afterIndex == 0 && since == null && until == null && !tail.equals("0");
    int exit = archiveOptions.open().map(this::readArchive).orElseGet(this::readSwarm);
    String name = service == null ? object : service;
    if (isFullLog && !hasMatch && name != null && !apiClientOptions.json) {
      var _ =
          checkNoProblem(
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
    Optional<String> sinceMoment =
        Optional.ofNullable(since).map(text -> PastMoment.since(text, startClock));
    Optional<String> untilMoment =
        Optional.ofNullable(until).map(text -> PastMoment.until(text, startClock));
    List<Piece> pieces = ArchiveOptions.requirePieces(archive, spec.commandLine().getErr());
    if (sinceMoment
        .filter(moment -> ArchiveOptions.endsBefore(pieces.getLast(), moment))
        .isPresent()) {
      throw ArchiveOptions.afterArchiveError(pieces.getLast(), "--since " + since);
    }
    boolean isComplete = true;
    long previousIndex = 0;
    // Serves each piece through a local API socket, so that it is read like a swarm.
    try (ArchiveServer server = ArchiveServer.load()) {
      for (Piece piece : pieces) {
        if (piece.lastIndex() > afterIndex
            && sinceMoment.filter(moment -> ArchiveOptions.endsBefore(piece, moment)).isEmpty()) {
          boolean needsEventsBeforePiece =
              afterIndex + 1 < piece.firstIndex()
                  && sinceMoment
                      .flatMap(ArchiveOptions::eventIndex)
                      .filter(index -> index >= piece.firstIndex())
                      .isEmpty();
          isComplete &=
              checkNoProblem(
                  ArchiveOptions.describeGap(previousIndex, piece)
                      .filter(_ -> needsEventsBeforePiece));
          isComplete &= checkNoProblem(readPiece(server, archive, piece));
        }
        if (untilMoment.filter(moment -> !ArchiveOptions.endsBefore(piece, moment)).isPresent()) {
          break;
        }
        previousIndex = piece.lastIndex();
      }
    }
    flushTail();
    return isComplete ? 0 : 1;
  }

  private Optional<String> readPiece(ArchiveServer server, Archive archive, Piece piece) {
    ArchiveServer.Served served;
    try {
      served = server.serve(archive, piece, Long.toString(piece.lastIndex()));
    } catch (CommandFailed e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
    afterIndex = Math.max(afterIndex, piece.firstIndex() - 1);
    try (ApiClient apiClient = ApiClient.streaming(served.endpoint())) {
      read(apiClient);
    }
    return Optional.empty();
  }

  /** Prints the problem, if there is one, and returns true if there is none. */
  private boolean checkNoProblem(Optional<String> problem) {
    problem.ifPresent(
        message -> spec.commandLine().getErr().println("skep: " + PlainText.line(message)));
    spec.commandLine().getErr().flush();
    return problem.isEmpty();
  }

  private int readSwarm() {
    Instant lastSuccess = clock.instant();
    try (ApiClient apiClient = apiClientOptions.streamingClient()) {
      request = request == null ? null : expandRequestId(apiClient, request);
      long first = tailBuffer == null ? afterIndex : readTail(apiClient, tailBuffer);
      ArchiveEnd.of(apiClient)
          .filter(end -> includesArchivedEvents(end, first))
          .ifPresent(end -> end.warnIncomplete(spec.commandLine().getErr()));
      if (flushTail() && !follow) {
        return 0;
      }
      do {
        try {
          read(apiClient);
          lastSuccess = clock.instant();
        } catch (CommandFailed e) {
          boolean isUnavailable = e.status() == 0 || e.status() == 503; // 0: no response
          boolean timedOut = lastSuccess.plus(RECONNECT_TIMEOUT).isBefore(clock.instant());
          if (!follow || !hasConnected || !isUnavailable || timedOut) {
            throw e;
          }
        }
        if (follow) {
          LockSupport.parkNanos(RETRY_DELAY.toNanos());
        }
      } while (follow);
    }
    return 0;
  }

  /** Reads ever longer suffixes of the log until one has enough matches; returns its start. */
  private long readTail(ApiClient apiClient, Deque<String> lines) {
    long minIndex = afterIndex;
    int tailSize = Integer.parseInt(tail);
    // With --since or --request, the daemon finds the start itself, so one read is enough.
    long last = since == null && request == null ? lastIndex(apiClient) : 0;
    for (long length = tailSize + 1L; ; length *= 16) {
      long first = Math.max(minIndex, last - length);
      afterIndex = first;
      lines.clear();
      read(apiClient);
      if (lines.size() == tailSize || first == minIndex) {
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
  private boolean flushTail() {
    if (tailBuffer == null) {
      return false;
    }
    tailBuffer.forEach(spec.commandLine().getOut()::println);
    tailBuffer = null;
    return true;
  }

  private boolean includesArchivedEvents(ArchiveEnd end, long first) {
    return first < end.index()
        && (since == null
            || !ArchiveOptions.isBefore(
                end.index(), end.time(), PastMoment.since(since, startClock)));
  }

  /** Expands an ID with "@", which names a command on a whole stack, to the IDs of its requests. */
  private static String expandRequestId(ApiClient apiClient, String id) {
    return id.indexOf('@') < 0
        ? id
        : apiClient
            .get("/skep/v1/undo?request=" + UrlText.encode(id))
            .at("/stacks/0/requests")
            .valueStream()
            .map(JsonNode::asText)
            .collect(Collectors.joining(","));
  }

  /** Reads to the stream's end; advances {@link #afterIndex}, so that the next call resumes. */
  private void read(ApiClient apiClient) {
    try (Response response = apiClient.open(reveal.applyTo(path()))) {
      hasConnected = true;
      var _ = ServerSentEvents.read(response.getBody(), this::print);
    } catch (IOException e) {
      if (!follow || tailBuffer != null) {
        throw new CommandFailed(
            "the log broke off after index " + afterIndex + ": " + e.getMessage());
      }
    }
  }

  private void print(String id, String data) {
    hasMatch = true;
    try {
      String line = apiClientOptions.json ? data : EventLine.of(PlainJson.MAPPER.readTree(data));
      if (tailBuffer == null) {
        spec.commandLine().getOut().println(line);
      } else {
        tailBuffer.add(line);
        if (tailBuffer.size() > Integer.parseInt(tail)) {
          tailBuffer.remove();
        }
      }
      if (!id.isEmpty()) {
        afterIndex = Long.parseLong(id);
      }
    } catch (JsonProcessingException | NumberFormatException e) {
      throw new CommandFailed("not an event: " + id + " " + data);
    }
  }

  private String path() {
    StringBuilder path = new StringBuilder("/skep/v1/events?after=").append(afterIndex);
    appendParameter(path, "follow", follow && tailBuffer == null ? "true" : null);
    // The parameter "told" adds a summary for users to each event.
    appendParameter(path, "told", apiClientOptions.json ? null : "true");
    appendParameter(path, "service", service);
    appendParameter(path, "object", object);
    appendParameter(path, "principal", principal);
    appendParameter(path, "since", since == null ? null : PastMoment.since(since, startClock));
    appendParameter(path, "until", until == null ? null : PastMoment.until(until, startClock));
    appendParameter(path, "request", request);
    appendParameter(path, "commands", commands ? "true" : null);
    appendParameter(path, "refused", refused ? "true" : null);
    return path.toString();
  }

  static void appendParameter(StringBuilder path, String name, @Nullable String value) {
    if (value != null) {
      path.append('&').append(name).append('=');
      path.append(UrlText.encode(value));
    }
  }
}
