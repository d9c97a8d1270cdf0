package io.skep.api.deploy;

import io.skep.api.http.ApiRequest;
import io.skep.api.http.IncomingRequest;
import io.skep.model.stack.StackService;
import io.skep.orchestrator.deploy.draft.Draft;
import io.skep.orchestrator.deploy.draft.NodeChecks;
import io.skep.orchestrator.deploy.draft.StackImages;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tells the handler of a stack deployment which draft (its planned changes) the access filter has
 * authorized. Uses request headers, because the handler may run on another manager, the leader.
 * Without access control the headers are absent, and nothing is restricted.
 */
public final class AuthorizedDraft {
  /** The {@link Draft#fingerprint} that the handler's draft must have. */
  public static final String FINGERPRINT_HEADER = "X-Judged-Plan";

  /** Lists the kinds of objects that the client may not read, which the response must omit. */
  private static final String HIDDEN_HEADER = "X-Judged-Hidden";

  /** One digit for each service, in the stack's order: an index into {@link #IMAGE_RIGHTS}. */
  private static final String IMAGE_RIGHTS_HEADER = "X-Judged-Images";

  private static final List<StackImages.ImageAccess> IMAGE_RIGHTS =
      List.of(StackImages.ImageAccess.values());

  private AuthorizedDraft() {}

  /** Sets the headers, and attaches the drafter (the parsed request) for a local handler. */
  public static void attachTo(
      IncomingRequest request, Drafter drafter, Draft draft, List<NodeChecks.Hidden> hidden) {
    request.attach(drafter);
    request.setHeader(FINGERPRINT_HEADER, draft.fingerprint());
    if (!hidden.isEmpty()) {
      request.setHeader(HIDDEN_HEADER, hidden.toString());
    }
    drafter.images().ifPresent(images -> request.setHeader(IMAGE_RIGHTS_HEADER, digits(images)));
  }

  private static String digits(StackImages images) {
    return images.stack().services().stream()
        .map(service -> String.valueOf(IMAGE_RIGHTS.indexOf(images.access().apply(service))))
        .collect(Collectors.joining());
  }

  static String fingerprint(ApiRequest request) {
    return request.headers().value(FINGERPRINT_HEADER).orElse("");
  }

  static Set<NodeChecks.Hidden> hiddenFromClient(ApiRequest request) {
    String names = request.headers().value(HIDDEN_HEADER).orElse("");
    return Stream.of(NodeChecks.Hidden.values())
        .filter(each -> names.contains(each.name()))
        .collect(Collectors.toSet());
  }

  /** Returns the client's right to an image. Without the header it is PIN, which allows all. */
  static StackImages.ImageAccess imageRights(
      ApiRequest request, List<StackService> services, StackService service) {
    String digits = request.headers().value(IMAGE_RIGHTS_HEADER).orElse("");
    return digits.matches("[012]{" + services.size() + "}")
        ? IMAGE_RIGHTS.get(digits.charAt(services.indexOf(service)) - '0')
        : digits.isEmpty() ? StackImages.ImageAccess.PIN : StackImages.ImageAccess.NONE;
  }
}
