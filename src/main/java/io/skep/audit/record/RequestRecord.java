package io.skep.audit.record;

import static io.skep.model.display.PlainText.shortened;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.skep.entity.request.RequestServed;
import io.skep.model.Approved;
import io.skep.model.Principal;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node's audit record of one API request. Texts are truncated because they come from clients.
 *
 * @param id unique among the node's records
 * @param request the HTTP method and path
 * @param served the event to log, without the node, which the leader fills in
 * @param command the command run in a container; null for other requests
 * @param approved null unless a second person approved the request
 */
public record RequestRecord(
    String id,
    Principal principal,
    String request,
    RequestServed served,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<String> command,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Approved approved) {
  private static final int MAX_NAME_CHARS = 300;
  private static final int MAX_LIST_CHARS = 4_000;

  public RequestRecord {
    request = shortened(request, MAX_NAME_CHARS).replaceAll("\\p{Cc}", "?");
    command = command == null ? null : truncate(command);
    served =
        new RequestServed(
            shortened(served.action(), MAX_NAME_CHARS),
            shortened(served.kind(), MAX_NAME_CHARS),
            shortened(served.name(), MAX_NAME_CHARS),
            shortened(served.id(), MAX_NAME_CHARS),
            shortened(served.task(), MAX_NAME_CHARS),
            shortened(served.service(), MAX_NAME_CHARS),
            shortened(served.serviceName(), MAX_NAME_CHARS),
            truncate(served.details()),
            served.node(),
            served.at(),
            served.status(),
            served.repeated());
  }

  /** Truncates the texts to a total of {@link #MAX_LIST_CHARS} characters. Idempotent. */
  private static List<String> truncate(List<String> texts) {
    List<String> result = new ArrayList<>();
    int remaining = MAX_LIST_CHARS;
    for (int i = 0; i < texts.size() && remaining > 0; i++) {
      String text = texts.get(i);
      boolean last = text.length() + 1 >= remaining;
      result.add(shortened(last && i + 1 < texts.size() ? text + " …" : text, remaining));
      remaining -= text.length() + 1;
    }
    return List.copyOf(result);
  }

  /** Returns a copy that stands for {@code count} repeated requests. */
  RequestRecord withCount(long count) {
    RequestServed it = served;
    return withServed(
        new RequestServed(
            it.action(),
            it.kind(),
            it.name(),
            it.id(),
            it.task(),
            it.service(),
            it.serviceName(),
            it.details(),
            it.node(),
            it.at(),
            it.status(),
            count));
  }

  private RequestRecord withServed(RequestServed other) {
    return new RequestRecord(id, principal, request, other, command, approved);
  }
}
