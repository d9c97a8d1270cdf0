package io.skep.entity.access;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.skep.access.Action;
import io.skep.model.Feature;
import io.skep.model.Sealed;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Events of the policy. Each is also the command that asks for it. */
public sealed interface AccessEvent {
  /**
   * The policy is enforced from now on.
   *
   * @param certificate PEM of the CA for the API's servers and clients, which is not that of the
   *     nodes
   */
  record AccessEnabled(String certificate, Sealed key) implements AccessEvent {}

  /**
   * Another CA signs for the API's servers and clients from now on. All client certificates end,
   * and so do approvals, whose ids depend on the key.
   */
  record ClientCaReplaced(String certificate, Sealed key) implements AccessEvent {}

  /** A role has these rules from now on; with none it is removed. */
  record RoleDefined(String role, List<String> rules) implements AccessEvent {}

  /** A subject has these roles from now on, which may be none. */
  record RolesGranted(String subject, List<String> roles) implements AccessEvent {}

  /**
   * A subject got a token or a certificate.
   *
   * @param type token or certificate
   * @param fingerprint its SHA-256, in hexadecimal digits
   */
  record CredentialIssued(
      String id, String subject, String type, String fingerprint, Instant expiresAt)
      implements AccessEvent {}

  /** A token or certificate is not accepted any more. */
  record CredentialRevoked(String id) implements AccessEvent {}

  /** What these rules match needs the approval of a second person from now on. */
  record ProtectionChanged(List<String> rules) implements AccessEvent {}

  /**
   * A request was held back. This replaces an approval with the same id that has ended.
   *
   * @param id the same for each repetition of the request
   * @param request what it would do, in words
   * @param actions what the second person must be allowed
   * @param changes what it would change, entry by entry; null before format 3
   */
  record ApprovalRequested(
      String id,
      String subject,
      String request,
      List<Action> actions,
      Instant time,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<String> changes)
      implements AccessEvent {
    /** A request without a list of changes. */
    public ApprovalRequested(
        String id, String subject, String request, List<Action> actions, Instant time) {
      this(id, subject, request, actions, time, null);
    }
  }

  /** What becomes of a request that was held back. */
  interface OfApproval {
    /** The id of the approval. */
    String id();
  }

  /** A second person has agreed. */
  record RequestApproved(String id, String approver, Instant time)
      implements AccessEvent, OfApproval {}

  /** A second person has refused; the reason may be empty. */
  record RequestRejected(String id, String by, String reason, Instant time)
      implements AccessEvent, OfApproval {}

  /** The request, or the consent to it, was taken back. */
  record ApprovalWithdrawn(String id, String by, Instant time) implements AccessEvent, OfApproval {}

  /**
   * The approved request was carried out, or is let into a container.
   *
   * @param attempt tells this repetition of the request from others
   */
  record ApprovalUsed(String id, String attempt, Instant time) implements AccessEvent, OfApproval {}

  /** The engine has refused that attempt to enter a container, so the approval holds again. */
  record ApprovalReturned(String id, String attempt) implements AccessEvent, OfApproval {}

  /** Returns the feature that an event belongs to. */
  static Feature featureOf(AccessEvent event) {
    if (event instanceof OfApproval && !(event instanceof RequestApproved)) {
      return Feature.APPROVAL_ENDS;
    }
    return event instanceof ClientCaReplaced ? Feature.CLIENT_CA_ROTATION : Feature.ACCESS_CONTROL;
  }
}
