package io.skep.api.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.http.message.Headers;
import io.skep.model.Approved;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The internal header that tells a handler, on any manager, how its request relates to an approval
 * (another user's consent to a restricted request). Only the access filter sets the header; it
 * strips one that a client sent.
 */
public record ApprovalHeader(Use use, Approved approved) {
  public static final String NAME = "X-Skep-Approval";

  /** Tells the handler of a dry run that the real request would need an approval. */
  public static final String MISSING_HEADER = NAME + "-Lacking";

  /** How the request relates to the approval. */
  public enum Use {
    /** The request consumes the approval if it changes something. */
    ON_SUCCESS,
    /** The approval was consumed beforehand, because the log will not show the request's effect. */
    IN_ADVANCE,
    /** The request grants, withdraws or rejects the approval. */
    DECISION
  }

  public static Optional<ApprovalHeader> of(Headers headers) {
    return headers
        .value(NAME)
        .map(value -> value.split(" "))
        .filter(parts -> parts.length == 3)
        .map(
            parts ->
                new ApprovalHeader(
                    Use.valueOf(parts[0]),
                    new Approved(parts[1], URLDecoder.decode(parts[2], StandardCharsets.UTF_8))));
  }

  /** Returns the approval that authorizes the request; null if the request needs none. */
  public static @Nullable Approved authorizingApproval(Headers headers) {
    return of(headers).filter(it -> it.use != Use.DECISION).map(it -> it.approved).orElse(null);
  }

  /** Adds {@code needsApproval} to the result of a dry run, if the real request would need one. */
  public static ObjectNode markIfApprovalNeeded(ApiRequest request, ObjectNode plan) {
    return request.isDryRun() && request.headers().value(MISSING_HEADER).isPresent()
        ? plan.put("needsApproval", true)
        : plan;
  }

  String value() {
    return use
        + " "
        + approved.id()
        + " "
        + URLEncoder.encode(approved.by(), StandardCharsets.UTF_8);
  }
}
