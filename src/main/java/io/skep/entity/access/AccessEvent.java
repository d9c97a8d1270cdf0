package io.skep.entity.access;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.skep.access.Action;
import io.skep.model.Feature;
import io.skep.model.Sealed;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Events of the access {@link Policy}. Each also serves as the command that requests it. A subject
 * is a client's name in the policy.
 */
public sealed interface AccessEvent {
  /**
   * Turns access control on, with the PEM certificate and the encrypted key of the CA for the API's
   * servers and clients. That is not the nodes' CA.
   */
  record AccessEnabled(String certificate, Sealed key) implements AccessEvent {}

  /**
   * The CA for the API's servers and clients was replaced. This invalidates all client
   * certificates, and all approvals, whose ids depend on the key.
   */
  record ClientCaReplaced(String certificate, Sealed key) implements AccessEvent {}

  /** Replaces the rules of a role; an empty list removes the role. */
  record RoleDefined(String role, List<String> rules) implements AccessEvent {}

  /** Replaces the roles of a subject; the list may be empty. */
  record RolesGranted(String subject, List<String> roles) implements AccessEvent {}

  /** A subject got a credential of type token or certificate, with this SHA-256 in hex. */
  record CredentialIssued(
      String id, String subject, String type, String fingerprint, Instant expiresAt)
      implements AccessEvent {}

  record CredentialRevoked(String id) implements AccessEvent {}

  /** Replaces the rules that select which actions need a second person's approval. */
  record ProtectionChanged(List<String> rules) implements AccessEvent {}

  /**
   * An API request was held for approval. Replaces an ended approval with the same id.
   *
   * @param id the same for each retry of the request
   * @param request a description of what the request would do
   * @param actions the permissions that the approver must have
   * @param changes what the request would change, entry by entry; null before storage format 3
   */
  record ApprovalRequested(
      String id,
      String subject,
      String request,
      List<Action> actions,
      Instant time,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<String> changes)
      implements AccessEvent {
    public ApprovalRequested(
        String id, String subject, String request, List<Action> actions, Instant time) {
      this(id, subject, request, actions, time, null);
    }
  }

  /** An event that changes the state of the approval with this id. */
  interface OfApproval {
    String id();
  }

  record RequestApproved(String id, String approver, Instant time)
      implements AccessEvent, OfApproval {}

  /** A second person rejected the request; the reason may be empty. */
  record RequestRejected(String id, String by, String reason, Instant time)
      implements AccessEvent, OfApproval {}

  /** The request, or its approval, was withdrawn. */
  record ApprovalWithdrawn(String id, String by, Instant time) implements AccessEvent, OfApproval {}

  /** The approved request ran, or was let into a container (as by exec), in this attempt. */
  record ApprovalUsed(String id, String attempt, Instant time) implements AccessEvent, OfApproval {}

  /** Docker Engine refused this attempt to enter a container, so the approval is valid again. */
  record ApprovalReturned(String id, String attempt) implements AccessEvent, OfApproval {}

  /** Returns the feature that the swarm's storage format must support to write the event. */
  static Feature featureOf(AccessEvent event) {
    if (event instanceof OfApproval && !(event instanceof RequestApproved)) {
      return Feature.ENDING_APPROVALS; // Approvals can be rejected, withdrawn and used up.
    }
    return event instanceof ClientCaReplaced ? Feature.CLIENT_CA_ROTATION : Feature.ACCESS_CONTROL;
  }
}
