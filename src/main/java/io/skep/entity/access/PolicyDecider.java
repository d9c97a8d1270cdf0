package io.skep.entity.access;

import io.skep.access.Rule;
import io.skep.access.UnmatchableRules;
import io.skep.entity.Decider;
import io.skep.entity.access.AccessEvent.AccessEnabled;
import io.skep.entity.access.AccessEvent.ApprovalRequested;
import io.skep.entity.access.AccessEvent.ApprovalReturned;
import io.skep.entity.access.AccessEvent.ApprovalUsed;
import io.skep.entity.access.AccessEvent.ApprovalWithdrawn;
import io.skep.entity.access.AccessEvent.ClientCaReplaced;
import io.skep.entity.access.AccessEvent.CredentialIssued;
import io.skep.entity.access.AccessEvent.CredentialRevoked;
import io.skep.entity.access.AccessEvent.ProtectionChanged;
import io.skep.entity.access.AccessEvent.RequestApproved;
import io.skep.entity.access.AccessEvent.RequestRejected;
import io.skep.entity.access.AccessEvent.RoleDefined;
import io.skep.entity.access.AccessEvent.RolesGranted;
import io.skep.model.Decision;
import io.skep.model.Immutable;
import io.skep.model.Meta;
import io.skep.model.Rejection;
import io.skep.model.Rejection.Code;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Validates commands for the access {@link Policy}, and applies events. A command is the event that
 * it proposes. "Protection" rules select the actions that need a second person's approval.
 */
public final class PolicyDecider implements Decider<AccessEvent, AccessEvent, Policy> {
  private static final String NAME_PATTERN = "[a-zA-Z0-9][\\w.-]{0,63}";

  private record Invalid(Code code, String message) implements Rejection {}

  @Override
  public Decision<AccessEvent> decide(@Nullable Policy state, AccessEvent command) {
    if (state == null) {
      return command instanceof AccessEnabled
          ? Decision.accept(command)
          : refuse(Code.FAILED_PRECONDITION, "access control is off: run 'skep access enable'");
    }
    return switch (command) {
      case AccessEnabled again -> Decision.noChange();
      case ClientCaReplaced next -> Decision.accept(next);
      case RoleDefined role -> define(state, role);
      case RolesGranted grant -> grant(state, grant);
      case CredentialIssued issued ->
          issued.subject().matches(NAME_PATTERN)
              ? Decision.accept(issued)
              : badName(issued.subject());
      case CredentialRevoked(String id) ->
          state.credentials().values().stream().anyMatch(each -> each.id().equals(id))
              ? Decision.accept(command)
              : refuse(Code.NOT_FOUND, "credential " + id + " not found");
      case ProtectionChanged(List<String> rules) ->
          ifValid(rules, UnmatchableRules::checkProtectionRule, command);
      case ApprovalRequested requested -> ApprovalRules.request(state, requested);
      case RequestApproved approved -> ApprovalRules.approve(state, approved);
      case RequestRejected rejected -> ApprovalRules.reject(state, rejected);
      case ApprovalWithdrawn withdrawn -> ApprovalRules.withdraw(state, withdrawn);
      case ApprovalUsed used -> ApprovalRules.use(state, used);
      case ApprovalReturned returned -> ApprovalRules.reopen(state, returned);
    };
  }

  private static Decision<AccessEvent> define(Policy state, RoleDefined role) {
    if (Policy.BUILT_IN_ROLES.containsKey(role.role())) {
      return refuse(
          Code.INVALID_ARGUMENT, "role " + role.role() + " is built in (expected: another name)");
    }
    if (role.rules().isEmpty()
        && state.grants().values().stream().anyMatch(roles -> roles.contains(role.role()))) {
      return refuse(Code.FAILED_PRECONDITION, "role " + role.role() + " is in use");
    }
    return role.role().matches(NAME_PATTERN)
        ? ifValid(role.rules(), UnmatchableRules::checkRoleRule, role)
        : badName(role.role());
  }

  private static Decision<AccessEvent> grant(Policy state, RolesGranted grant) {
    Set<String> known = state.roleNames();
    if (!known.containsAll(grant.roles())) {
      return refuse(
          Code.INVALID_ARGUMENT, "roles: " + grant.roles() + " (expected: some of " + known + ")");
    }
    return grant.subject().matches(NAME_PATTERN + "|(unix|oidc|group):.{1,255}")
        ? Decision.accept(grant)
        : badName(grant.subject());
  }

  private static Decision<AccessEvent> ifValid(
      List<String> rules, Function<Rule, Optional<String>> findProblem, AccessEvent event) {
    try {
      return rules.stream()
          .map(Rule::parse)
          .flatMap(rule -> findProblem.apply(rule).stream())
          .findFirst()
          .map(why -> refuse(Code.INVALID_ARGUMENT, why))
          .orElseGet(() -> Decision.accept(event));
    } catch (IllegalArgumentException e) {
      return refuse(Code.INVALID_ARGUMENT, String.valueOf(e.getMessage()));
    }
  }

  private static Decision<AccessEvent> badName(String name) {
    return refuse(
        Code.INVALID_ARGUMENT,
        "name: " + name + " (expected: up to 64 letters, digits, . _ and -)");
  }

  static Decision<AccessEvent> refuse(Code code, String message) {
    return Decision.refuse(new Invalid(code, message));
  }

  @Override
  public Policy apply(@Nullable Policy state, AccessEvent event, Meta meta) {
    Policy old = state == null ? Policy.NONE : state;
    AccessEnabled ca = old.ca(); // Holds the CA for client certificates.
    List<Rule> protection = old.protection();
    var roles = new TreeMap<>(old.roles());
    var grants = new TreeMap<>(old.grants());
    var credentials = new TreeMap<>(old.credentials());
    var approvals = new TreeMap<>(old.approvals());
    switch (event) {
      case AccessEnabled e -> ca = e;
      case ClientCaReplaced e -> {
        ca = new AccessEnabled(e.certificate(), e.key());
        old.certificates().forEach(each -> credentials.remove(each.fingerprint()));
        approvals.clear();
      }
      // Rule.parseStored is lenient, because replaying an event must not fail.
      case RoleDefined e -> roles.put(e.role(), e.rules().stream().map(Rule::parseStored).toList());
      case RolesGranted e -> grants.put(e.subject(), e.roles());
      case CredentialIssued e -> credentials.put(e.fingerprint(), e);
      case CredentialRevoked e -> credentials.values().removeIf(each -> each.id().equals(e.id()));
      case ProtectionChanged e -> protection = e.rules().stream().map(Rule::parseStored).toList();
      case ApprovalRequested e -> approvals.put(e.id(), Approval.of(e));
      case RequestApproved e -> approvals.computeIfPresent(e.id(), (id, it) -> it.apply(e));
      case RequestRejected e -> approvals.computeIfPresent(e.id(), (id, it) -> it.apply(e));
      case ApprovalWithdrawn e -> approvals.computeIfPresent(e.id(), (id, it) -> it.apply(e));
      case ApprovalUsed e -> approvals.computeIfPresent(e.id(), (id, it) -> it.apply(e));
      // The approved action failed to start, so the approval may be used again.
      case ApprovalReturned e -> approvals.computeIfPresent(e.id(), (id, it) -> it.reopen());
    }
    roles.values().removeIf(List::isEmpty); // A role is deleted by defining it without rules.
    grants.values().removeIf(List::isEmpty);
    credentials.values().removeIf(each -> each.expiresAt().isBefore(meta.time()));
    approvals.values().removeIf(each -> each.expiresAt().isBefore(meta.time()));
    return new Policy(
        ca,
        Immutable.sortedOrEmpty(roles),
        Immutable.sortedOrEmpty(grants),
        Immutable.sortedOrEmpty(credentials),
        protection,
        Immutable.sortedOrEmpty(approvals));
  }
}
