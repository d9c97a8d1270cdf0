package io.skep.audit.history;

import io.skep.entity.access.AccessEvent;

/** Formats the details of access control events for users. */
final class AccessSummary {
  private AccessSummary() {}

  static String detail(AccessEvent event) {
    return switch (event) {
      case AccessEvent.AccessEnabled it -> "";
      case AccessEvent.ClientCaReplaced it -> "";
      case AccessEvent.RoleDefined it -> it.role() + " " + it.rules();
      case AccessEvent.RolesGranted it -> it.subject() + " " + it.roles();
      case AccessEvent.CredentialIssued it -> it.type() + " " + it.id() + " for " + it.subject();
      case AccessEvent.CredentialRevoked it -> it.id();
      case AccessEvent.ProtectionChanged it -> it.rules().toString(); // which actions need approval
      case AccessEvent.ApprovalRequested it -> it.id() + " " + it.request();
      case AccessEvent.RequestRejected it ->
          it.id() + (it.reason().isEmpty() ? "" : "  (" + it.reason() + ")");
      case AccessEvent.RequestApproved it -> it.id();
      case AccessEvent.ApprovalWithdrawn it -> it.id();
      case AccessEvent.ApprovalUsed it -> it.id();
      case AccessEvent.ApprovalReturned it -> it.id(); // valid again, as its use failed
    };
  }
}
