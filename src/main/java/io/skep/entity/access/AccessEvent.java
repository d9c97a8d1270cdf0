package io.skep.entity.access;

import io.skep.access.Action;
import io.skep.model.Sealed;
import java.time.Instant;
import java.util.List;

/** Events of the policy. Each is also the command that asks for it. */
public sealed interface AccessEvent {
  /** The first format of a swarm that has the events of this package. */
  int FORMAT = 2;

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
  record ClientCaReplaced(String certificate, Sealed key) implements AccessEvent {
    /** The first format of a swarm that has this event. */
    public static final int FORMAT = 3;
  }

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
   * A request was held back.
   *
   * @param id the same for each repetition of the request
   * @param request what it would do, in words
   * @param actions what the second person must be allowed
   */
  record ApprovalRequested(
      String id, String subject, String request, List<Action> actions, Instant time)
      implements AccessEvent {}

  /** A second person has agreed. */
  record RequestApproved(String id, String approver, Instant time) implements AccessEvent {}
}
