package io.skep.api.access;

import io.skep.access.Action;
import io.skep.access.Verb;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.IncomingRequest;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a request needs and would do, as one of the {@link RequestReaders} has found it.
 *
 * @param needs the actions, each with the name that a denial gives its object; empty for none
 * @param object the name of what the request is about; empty for none
 * @param detail what it would do, for a second person. Has no content of secrets, and no keys.
 * @param changes what it would change, entry by entry, without credentials
 * @param outcome what an approval is for; empty if that is the body
 * @param unchanged gives the answer if it asks for what is so already. Its handler would store it
 *     all the same, which might undo a change that comes in between.
 */
record RequestActions(
    Map<Action, String> needs,
    String object,
    String detail,
    List<String> changes,
    String outcome,
    Effect effect,
    @Nullable Supplier<ApiResponse> unchanged) {
  static final RequestActions NONE = about("");

  /** What a request that is carried out means for its approval. */
  enum Effect {
    /** It is carried out as its route usually is. */
    USUAL,
    /** An engine carries it out, although its route is also for objects of the swarm. */
    OF_ENGINE,
    /** It only takes rights away, or leaves an object as it is, and so needs no approval. */
    HARMLESS
  }

  static RequestActions about(String object) {
    return new RequestActions(Map.of(), object, "", List.of(), "", Effect.USUAL, null);
  }

  RequestActions needing(List<Action> more) {
    return needing(more, _ -> "");
  }

  RequestActions needing(List<Action> more, Function<Action, String> name) {
    Map<Action, String> all = new LinkedHashMap<>(needs);
    more.forEach(action -> all.computeIfAbsent(action, name));
    return new RequestActions(all, object, detail, changes, outcome, effect, unchanged);
  }

  /** Also describes the request by these changes. */
  RequestActions changing(List<String> entries) {
    String words = String.join(", ", entries);
    return new RequestActions(needs, object, words, entries, outcome, effect, unchanged);
  }

  RequestActions describedAs(String words) {
    return new RequestActions(needs, object, words, changes, outcome, effect, unchanged);
  }

  RequestActions identifiedBy(String text) {
    return new RequestActions(needs, object, detail, changes, text, effect, unchanged);
  }

  RequestActions with(Effect other) {
    return new RequestActions(needs, object, detail, changes, outcome, other, unchanged);
  }

  RequestActions harmlessIf(boolean isHarmless) {
    return isHarmless ? with(Effect.HARMLESS) : this;
  }

  RequestActions answeredBy(Supplier<ApiResponse> answer) {
    return new RequestActions(needs, object, detail, changes, outcome, effect, answer);
  }

  List<Action> actions() {
    return List.copyOf(needs.keySet());
  }

  /** Returns the name of an action's object. A privilege of the route's kind is for its object. */
  String nameOf(Action action, RouteRule rule) {
    String name = needs.getOrDefault(action, "");
    return name.isEmpty() && action.verb() == Verb.PRIVILEGED && action.kind() == rule.kind()
        ? object
        : name;
  }

  /** Returns what a second person reads of the request. */
  String words(IncomingRequest request) {
    String name = object.isEmpty() ? "" : " (" + object + ")";
    return (request.head().method() + " " + request.target().path() + name + " " + detail).strip();
  }

  /**
   * Returns all that decides what the request does, but not the version of the object that it has
   * seen. This text must not change between releases, as approvals are stored under its digest.
   */
  String identity(IncomingRequest request, String rawQuery) throws IOException {
    String body = request.head().method().equals("PUT") ? "" : request.body().utf8String();
    return String.join(
        "\n",
        request.principal().subject(),
        request.head().method(),
        request.target().path(),
        object,
        rawQuery.replaceAll("(^|&)version=\\d+", ""),
        outcome.isEmpty() ? body : outcome);
  }
}
