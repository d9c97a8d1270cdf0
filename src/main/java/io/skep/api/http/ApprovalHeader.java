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
 * Tells the handler of a request, on whichever manager, what the request has to do with an
 * approval. Only the access filter sets the header; it removes that of a client.
 */
public record ApprovalHeader(Use use, Approved approved) {
  public static final String NAME = "X-Skep-Approval";

  /** Tells the handler of a dry run that the real request would be held back. */
  public static final String LACKING = NAME + "-Lacking";

  /** What the request does with the approval. */
  public enum Use {
    /** It uses the approval up if it changes something. */
    ON_SUCCESS,
    /** It has used the approval up in advance, as the log will not show its effect. */
    IN_ADVANCE,
    /** It gives, withdraws or rejects the approval. */
    DECISION
  }

  /** Reads the header; empty if there is none. */
  public static Optional<ApprovalHeader> of(Headers headers) {
    return headers
        .value(NAME)
        .map(value -> value.split(" "))
        .filter(words -> words.length == 3)
        .map(
            words ->
                new ApprovalHeader(
                    Use.valueOf(words[0]),
                    new Approved(words[1], URLDecoder.decode(words[2], StandardCharsets.UTF_8))));
  }

  /** Returns the consent under which a request is carried out; null if it needs none. */
  public static @Nullable Approved consent(Headers headers) {
    return of(headers).filter(it -> it.use != Use.DECISION).map(it -> it.approved).orElse(null);
  }

  /** Adds {@code needsApproval} to the answer of a dry run, if the real request lacks one. */
  public static ObjectNode announced(ApiRequest request, ObjectNode plan) {
    return request.isDryRun() && request.headers().value(LACKING).isPresent()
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
