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
 * their own. A "disclosure" is a response with keys, tokens or a copy of data. Its methods block.
 */
public final class RequestRecorder {
  /**
   * How long a request about the swarm waits for its records to reach the log, so that the client
   * can find them there. Requests to Docker Engine never wait.
   */
  private static final Duration DELIVERY_TIMEOUT = Duration.ofSeconds(3);

  private static final int TOO_MANY_REQUESTS = 429;

  private final RequestLog log;
  private final SwarmLifecycle lifecycle;
  private final SubjectResolver subjects;
  private final Function<String, Optional<Principal>> userOfToken;
  private final IdSource ids = new IdSource(new SecureRandom());

  public RequestRecorder(
      RequestLog log,
      SwarmLifecycle lifecycle,
      EngineProxy engine,
      Function<String, Optional<Principal>> userOfToken) {
    this.log = log;
    this.lifecycle = lifecycle;
    this.subjects = new SubjectResolver(engine, lifecycle);
    this.userOfToken = userOfToken;
  }

  /** Waits for this node's pending records to reach the log, before a client reads the log. */
  public void flush() {
    if (lifecycle.activeSwarm().isPresent()) {
      log.awaitDelivery(DELIVERY_TIMEOUT);
    }
  }

  /** Records an authorized request in the way that its route specifies. */
  public void record(IncomingRequest request, RecordingMode recording) throws IOException {
    boolean shouldRecord =
        switch (recording) {
          case BY_EVENTS, ONE_OFF_TASK, PLAIN_READ, PART_OF_RECORDED -> false;
          case BY_NODE, BY_EVENTS_OR_NODE, CONTAINER_ACCESS, DISCLOSURE -> !request.isRecorded();
        };
    if (!shouldRecord) {
      return;
    }
    Operation operation = Operation.of(request.head().method(), request.target());
    if (!log.isRecording()) { // outside a swarm, only a join is recorded
      if (operation.is("join", "swarm")) {
        RequestRecordBuilder join = describe(request, operation);
        request.onOutcome((status, body) -> log.add(join.build(request.principal(), status)));
      }
    } else if (recording == RecordingMode.DISCLOSURE) {
      RequestRecordBuilder disclosure = describe(request, operation);
      request.onOutcome(
          (status, body) -> {
            if (status / 100 == 2) {
              recordDisclosure(request, operation, disclosure, status, body);
            }
          });
    } else if (operation.is("leave", "swarm") && wouldLeave(request)) {
      // Record in advance (status 0: unknown), because after leaving, the log is out of reach.
      log.add(describe(request, operation).build(request.principal(), 0));
      log.awaitDelivery(DELIVERY_TIMEOUT);
    } else if (recording != RecordingMode.BY_EVENTS_OR_NODE || isNodeLocal(request, operation)) {
      recordChange(request, describe(request, operation));
    }
  }

  private RequestRecordBuilder describe(IncomingRequest request, Operation operation)
      throws IOException {
    return new RequestRecordBuilder(request, operation, subjects, ids.next());
  }

  /** Whether a leave will succeed: it is forced, or the node is an unlocked worker. */
  private boolean wouldLeave(IncomingRequest request) {
    return request.query().flag("force")
        || (lifecycle.activeSwarm().isEmpty() && lifecycle.state() != LocalNodeState.LOCKED);
  }

  /** Whether the request changes only this node, so that no swarm event will record it. */
  private boolean isNodeLocal(IncomingRequest request, Operation operation) throws IOException {
    if (operation.is("remove", "network")) {
      return subjects.swarmNetwork(operation.name()).isEmpty();
    }
    JsonNode body = AuditDetails.parse(request.body());
    if (operation.is("force", "new cluster")) {
      return AuditDetails.field(body, "ForceNewCluster").asBoolean();
    }
    try {
      return lifecycle.activeSwarm().isEmpty()
          || !body.isObject()
          || !DockerMapper.read(body, NetworkRequest.class).hasSwarmScope();
    } catch (ApiException malformed) {
      return true;
    }
  }

  private void recordChange(IncomingRequest request, RequestRecordBuilder description) {
    RequestLog.OpenRequest pending = log.begin(description.build(request.principal(), 0));
    IncomingRequest.OutcomeListener outcome =
        (status, body) -> {
          description.addResponseDetails(AuditDetails.parse(body));
          pending.end(
              Optional.of(description.build(request.principal(), status))
                  .filter(record -> status != TOO_MANY_REQUESTS));
        };
    if (description.needsFullResponse()) {
      request.onResponseEnd(outcome);
    } else {
      request.onOutcome(outcome);
    }
  }

  /** A "dashboard" disclosure is a sign-in, which is recorded under the new session's user. */
  private void recordDisclosure(
      IncomingRequest request,
      Operation operation,
      RequestRecordBuilder description,
      int status,
      ByteString body) {
    RequestRecord record = description.build(request.principal(), status);
    JsonNode json = AuditDetails.parse(body);
    switch (operation.kind()) {
      case "container", "image" -> {
        log.add(record);
        return;
      }
      case "join tokens" -> recordKeyRead(record, json.path("JoinTokens").valueStream());
      case "unlock key" -> recordKeyRead(record, Stream.of(json.path("UnlockKey")));
      case "dashboard" ->
          userOfToken
              .apply(json.path("token").asText(""))
              .ifPresent(user -> log.add(description.build(user, status)));
      default -> log.add(record);
    }
    log.awaitDelivery(DELIVERY_TIMEOUT);
  }

  /** Records that keys were read. Repeated reads of the same keys by a client are merged. */
  private void recordKeyRead(RequestRecord record, Stream<JsonNode> values) {
    String keys = values.map(key -> key.asText("")).collect(Collectors.joining());
    if (!keys.isEmpty()) {
      log.addAggregated(record.principal() + " " + keys.hashCode(), record);
    }
  }
}
