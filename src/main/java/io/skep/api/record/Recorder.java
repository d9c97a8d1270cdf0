package io.skep.api.record;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.api.gate.LocalNodeState;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.http.ApiException;
import io.skep.api.http.IncomingRequest;
import io.skep.api.json.DockerMapper;
import io.skep.api.proxy.EngineProxy;
import io.skep.audit.record.RequestLog;
import io.skep.audit.record.RequestRecord;
import io.skep.model.IdSource;
import io.skep.model.Principal;
import io.skep.model.spec.NetworkRequest;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;

/**
 * Writes audit log records for the requests that this node serves and that cause no swarm event of
 * their own. Its methods block.
 */
public final class Recorder {
  /**
   * How long a request about the swarm waits for its records to reach the log, so that the client
   * can find them there. Requests to the engine never wait.
   */
  private static final Duration DELIVERY = Duration.ofSeconds(3);

  private static final int TOO_MANY_REQUESTS = 429;

  private final RequestLog log;
  private final SwarmLifecycle lifecycle;
  private final Subjects subjects;
  private final Function<String, Optional<Principal>> sessions;
  private final IdSource ids = new IdSource(new SecureRandom());

  /** {@code sessions} finds the user of a dashboard session by its token. */
  public Recorder(
      RequestLog log,
      SwarmLifecycle lifecycle,
      EngineProxy engine,
      Function<String, Optional<Principal>> sessions) {
    this.log = log;
    this.lifecycle = lifecycle;
    this.subjects = new Subjects(engine, lifecycle);
    this.sessions = sessions;
  }

  /** Waits for this node's pending records to reach the log, before a client reads the log. */
  public void beforeHistoryIsRead() {
    if (lifecycle.manager().isPresent()) {
      log.awaitDelivery(DELIVERY);
    }
  }

  /** Records an authorized request in the way that its route specifies. */
  public void record(IncomingRequest request, Recording recording) throws IOException {
    boolean here =
        switch (recording) {
          case EVENTS, RUN, READ, STEP -> false;
          case REQUEST, EITHER, ENTRY, HANDOUT -> !request.isRecorded();
        };
    if (!here) {
      return;
    }
    Operation operation = Operation.of(request.head().method(), request.target());
    if (!log.isRecording()) {
      if (operation.is("join", "swarm")) {
        Description join = describe(request, operation);
        request.onOutcome((status, body) -> log.add(join.record(request.principal(), status)));
      }
    } else if (recording == Recording.HANDOUT) {
      Description handout = describe(request, operation);
      request.onOutcome(
          (status, body) -> {
            if (status / 100 == 2) {
              handedOut(request, operation, handout, status, body);
            }
          });
    } else if (operation.is("leave", "swarm") && wouldLeave(request)) {
      // Record in advance, because after leaving, the node cannot reach the swarm's log.
      log.add(describe(request, operation).record(request.principal(), 0));
      log.awaitDelivery(DELIVERY);
    } else if (recording != Recording.EITHER || isOfThisNode(request, operation)) {
      change(request, describe(request, operation));
    }
  }

  private Description describe(IncomingRequest request, Operation operation) throws IOException {
    return new Description(request, operation, subjects, ids.next());
  }

  private boolean wouldLeave(IncomingRequest request) {
    return request.query().flag("force")
        || (lifecycle.manager().isEmpty() && lifecycle.state() != LocalNodeState.LOCKED);
  }

  private boolean isOfThisNode(IncomingRequest request, Operation operation) throws IOException {
    if (operation.is("remove", "network")) {
      return subjects.swarmNetwork(operation.name()).isEmpty();
    }
    JsonNode body = Bodies.parse(request.body());
    if (operation.is("force", "new cluster")) {
      return Bodies.field(body, "ForceNewCluster").asBoolean();
    }
    try {
      return lifecycle.manager().isEmpty()
          || !body.isObject()
          || !DockerMapper.read(body, NetworkRequest.class).spans();
    } catch (ApiException malformed) {
      return true;
    }
  }

  private void change(IncomingRequest request, Description description) {
    RequestLog.Begun begun = log.begin(description.record(request.principal(), 0));
    IncomingRequest.Outcome outcome =
        (status, body) -> {
          description.learn(Bodies.parse(body));
          begun.end(
              Optional.of(description.record(request.principal(), status))
                  .filter(record -> status != TOO_MANY_REQUESTS));
        };
    if (description.needsWholeAnswer()) {
      request.onWholeAnswer(outcome);
    } else {
      request.onOutcome(outcome);
    }
  }

  private void handedOut(
      IncomingRequest request,
      Operation operation,
      Description description,
      int status,
      ByteString body) {
    RequestRecord record = description.record(request.principal(), status);
    JsonNode answer = Bodies.parse(body);
    switch (operation.kind()) {
      case "container", "image" -> {
        log.add(record);
        return;
      }
      case "join tokens" -> keys(record, answer.path("JoinTokens").valueStream());
      case "unlock key" -> keys(record, Stream.of(answer.path("UnlockKey")));
      case "dashboard" ->
          sessions
              .apply(answer.path("token").asText(""))
              .ifPresent(user -> log.add(description.record(user, status)));
      default -> log.add(record);
    }
    log.awaitDelivery(DELIVERY);
  }

  /** Records that keys were read. Repeated reads of the same keys by a client are merged. */
  private void keys(RequestRecord record, Stream<JsonNode> shown) {
    String keys = shown.map(key -> key.asText("")).collect(Collectors.joining());
    if (!keys.isEmpty()) {
      log.addFolded(record.principal() + " " + keys.hashCode(), record);
    }
  }
}
