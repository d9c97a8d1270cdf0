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
 * The permissions that a request needs, and what the request would do, in case a second person must
 * approve it. Built by one of the {@link RequestReaders}.
 *
 * @param needs the required actions, each with its object's name for a denial message, or ""
 * @param objectName the name of the request's target; empty for none
 * @param description what the request would do; contains no secret content and no keys
 * @param changes the changes, one line each, without credentials
 * @param approvalKey the text that an approval is bound to; empty to bind it to the request body
 * @param noOpResponse supplies the response if the request changes nothing. The handler is then
 *     skipped, because it would store the request anyway and might undo a concurrent change.
 */
record RequestActions(
    Map<Action, String> needs,
    String objectName,
    String description,
    List<String> changes,
    String approvalKey,
    Effect effect,
    @Nullable Supplier<ApiResponse> noOpResponse) {
  static final RequestActions NONE = forObject("");

  /** How carrying out the request affects its approval. */
  enum Effect {
    /** The route's audit mode decides when the approval is used up. */
    DEFAULT,
    /** The Docker engine carries it out, so the event log will not show the result. */
    BY_ENGINE,
    /** It only removes rights, or changes nothing, and so needs no approval. */
    HARMLESS
  }

  static RequestActions forObject(String objectName) {
    return new RequestActions(Map.of(), objectName, "", List.of(), "", Effect.DEFAULT, null);
  }

  RequestActions requiring(List<Action> more) {
    return requiring(more, _ -> "");
  }

  RequestActions requiring(List<Action> more, Function<Action, String> nameOf) {
    Map<Action, String> all = new LinkedHashMap<>(needs);
    more.forEach(action -> all.computeIfAbsent(action, nameOf));
    return new RequestActions(
        all, objectName, description, changes, approvalKey, effect, noOpResponse);
  }

  /** Returns a copy with these changes, which also become the description. */
  RequestActions withChanges(List<String> entries) {
    String text = String.join(", ", entries);
    return new RequestActions(needs, objectName, text, entries, approvalKey, effect, noOpResponse);
  }

  RequestActions describedAs(String text) {
    return new RequestActions(needs, objectName, text, changes, approvalKey, effect, noOpResponse);
  }

  RequestActions withApprovalKey(String text) {
    return new RequestActions(needs, objectName, description, changes, text, effect, noOpResponse);
  }

  RequestActions withEffect(Effect other) {
    return new RequestActions(
        needs, objectName, description, changes, approvalKey, other, noOpResponse);
  }

  RequestActions needsNoApprovalIf(boolean isHarmless) {
    return isHarmless ? withEffect(Effect.HARMLESS) : this;
  }

  RequestActions withNoOpResponse(Supplier<ApiResponse> answer) {
    return new RequestActions(needs, objectName, description, changes, approvalKey, effect, answer);
  }

  List<Action> actions() {
    return List.copyOf(needs.keySet());
  }

  /** Names an action's object in a denial; for root access to a host, by default the target. */
  String nameOf(Action action, RouteRule rule) {
    String name = needs.getOrDefault(action, "");
    return name.isEmpty() && action.verb() == Verb.PRIVILEGED && action.kind() == rule.kind()
        ? objectName
        : name;
  }

  /** Returns the one-line summary that the approver sees. */
  String summary(IncomingRequest request) {
    String name = objectName.isEmpty() ? "" : " (" + objectName + ")";
    return (request.head().method() + " " + request.target().path() + name + " " + description)
        .strip();
  }

  /**
   * Returns everything that determines the request's effect, except the object version. The text
   * must not change between releases, because approvals are stored under its digest.
   */
  String approvalIdentity(IncomingRequest request, String rawQuery) throws IOException {
    String body = request.head().method().equals("PUT") ? "" : request.body().utf8String();
    return String.join(
        "\n",
        request.principal().subject(),
        request.head().method(),
        request.target().path(),
        objectName,
        rawQuery.replaceAll("(^|&)version=\\d+", ""),
        approvalKey.isEmpty() ? body : approvalKey);
  }
}
