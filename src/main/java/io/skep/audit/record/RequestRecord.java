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
  private static final int LONGEST_NAME = 300;
  private static final int LONGEST_LIST = 4_000;

  public RequestRecord {
    request = shortened(request, LONGEST_NAME).replaceAll("\\p{Cc}", "?");
    command = command == null ? null : cut(command);
    served =
        new RequestServed(
            shortened(served.action(), LONGEST_NAME),
            shortened(served.kind(), LONGEST_NAME),
            shortened(served.name(), LONGEST_NAME),
            shortened(served.id(), LONGEST_NAME),
            shortened(served.task(), LONGEST_NAME),
            shortened(served.service(), LONGEST_NAME),
            shortened(served.serviceName(), LONGEST_NAME),
            cut(served.details()),
            served.node(),
            served.at(),
            served.status(),
            served.repeated());
  }

  /** Truncates the texts to a total of {@link #LONGEST_LIST} characters. Idempotent. */
  private static List<String> cut(List<String> texts) {
    List<String> kept = new ArrayList<>();
    int room = LONGEST_LIST;
    for (int i = 0; i < texts.size() && room > 0; i++) {
      String text = texts.get(i);
      boolean last = text.length() + 1 >= room;
      kept.add(shortened(last && i + 1 < texts.size() ? text + " …" : text, room));
      room -= text.length() + 1;
    }
    return List.copyOf(kept);
  }

  /** Returns a copy that stands for {@code count} repeated requests. */
  RequestRecord times(long count) {
    RequestServed it = served;
    return with(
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

  private RequestRecord with(RequestServed other) {
    return new RequestRecord(id, principal, request, other, command, approved);
  }
}
