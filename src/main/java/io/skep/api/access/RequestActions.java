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
 * The permissions that a request needs, and what the request would do, for the case that a second
 * person must approve it. Built by one of the {@link RequestReaders}.
 *
 * @param needs the required actions, each with its object's name for a denial message, or ""
 * @param object the name of the request's target; empty for none
 * @param detail what the request would do; contains no secret content and no keys
 * @param changes the changes, one line each, without credentials
 * @param outcome the text that an approval is bound to; empty to bind it to the request body
 * @param unchanged supplies the response if the request changes nothing. The handler is then
 *     skipped, because it would store the request anyway and might undo a concurrent change.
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

  /** How carrying out the request affects its approval. */
  enum Effect {
    /** The route's default. */
    USUAL,
    /** The Docker engine carries it out, so the event log will not show the result. */
    OF_ENGINE,
    /** It only removes rights, or changes nothing, and so needs no approval. */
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

  /** Returns a copy with these changes, which also become the description. */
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

  /**
   * Returns the name of an action's object for a denial message. A privileged action on the route's
   * kind defaults to the request's target.
   */
  String nameOf(Action action, RouteRule rule) {
    String name = needs.getOrDefault(action, "");
    return name.isEmpty() && action.verb() == Verb.PRIVILEGED && action.kind() == rule.kind()
        ? object
        : name;
  }

  /** Returns the one-line summary that the approver sees. */
  String words(IncomingRequest request) {
    String name = object.isEmpty() ? "" : " (" + object + ")";
    return (request.head().method() + " " + request.target().path() + name + " " + detail).strip();
  }

  /**
   * Returns everything that determines the request's effect, except the object version in the
   * query. The format must not change between releases, because approvals are stored under its
   * digest.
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
