package io.skep.api.access;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.skep.access.Action;
import io.skep.access.Kind;
import io.skep.access.Rights;
import io.skep.access.Verb;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.IncomingRequest;
import io.skep.api.http.Json;
import io.skep.model.ServiceId;
import io.skep.state.LiveView;
import io.skep.state.SwarmView;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.JsonFraming;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** Takes out of responses what their client may not read. */
record Redaction(ActorSystem<?> system) {
  private static final long PIECE_BYTES = 128 << 10;

  void apply(IncomingRequest request, RouteRule rule, Rights rights, LiveView live) {
    if (rule.scope() == RouteRule.Scope.LIST && !rights.allow(new Action(Verb.READ, rule.kind()))) {
      Predicate<JsonNode> shown =
          each -> rights.allow(new Action(Verb.READ, rule.kind(), labels(live.current(), each)));
      request.editAnswer(
          answer ->
              answer.status() == 200 && answer.body() instanceof ApiResponse.Streamed(var list)
                  ? new ApiResponse(
                      200,
                      answer.contentType(),
                      answer.headers(),
                      new ApiResponse.Streamed(only(shown, list)))
                  : edited(answer, all -> ((ArrayNode) all).removeIf(shown.negate())));
    } else if (rule.operation().equals("swarm")
        && !rights.allow(new Action(Verb.PRIVILEGED, Kind.SWARM))) {
      request.editAnswer(
          answer ->
              edited(
                  answer,
                  swarm ->
                      swarm.withObjectProperty("JoinTokens").put("Worker", "").put("Manager", "")));
    }
  }

  private static Map<String, String> labels(SwarmView view, JsonNode object) {
    if (object.has("ServiceID")) {
      return view.service(new ServiceId(object.path("ServiceID").asText()))
          .map(each -> each.value().spec().labels())
          .orElse(Map.of());
    }
    return (object.has("Spec") ? object.path("Spec") : object)
        .path("Labels")
        .propertyStream()
        .collect(Collectors.toMap(Map.Entry::getKey, each -> each.getValue().asText()));
  }

  /** Filters a long list object by object, since a tree of all of it may not fit into memory. */
  static Source<ByteString, ?> only(Predicate<JsonNode> shown, Source<ByteString, ?> list) {
    return list.via(JsonFraming.objectScanner(Integer.MAX_VALUE))
        .mapConcat(
            object -> shown.test(Json.tree(object)) ? List.of(object) : List.<ByteString>of())
        .intersperse(
            ByteString.fromString("["), ByteString.fromString(","), ByteString.fromString("]\n"))
        .groupedWeighted(PIECE_BYTES, piece -> (long) piece.size())
        .map(pieces -> pieces.stream().reduce(ByteString.emptyByteString(), ByteString::concat));
  }

  private ApiResponse edited(ApiResponse answer, Consumer<JsonNode> change) {
    if (answer.status() != 200) {
      return answer;
    }
    try {
      JsonNode json = Json.tree(bytes(answer));
      change.accept(json);
      return new ApiResponse(
          200, answer.contentType(), answer.headers(), new ApiResponse.Whole(Json.line(json)));
    } catch (IOException e) {
      throw new ApiException(502, "the response is no JSON");
    }
  }

  private ByteString bytes(ApiResponse answer) {
    return switch (answer.body()) {
      case ApiResponse.Whole whole -> whole.bytes();
      case ApiResponse.Streamed streamed ->
          ApiException.await(
              streamed.bytes().runFold(ByteString.emptyByteString(), ByteString::concat, system));
    };
  }
}
