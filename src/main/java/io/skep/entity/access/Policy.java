package io.skep.entity.access;

import io.skep.access.Action;
import io.skep.access.Kind;
import io.skep.access.Rights;
import io.skep.access.Rule;
import io.skep.access.Verb;
import io.skep.entity.access.AccessEvent.AccessEnabled;
import io.skep.entity.access.AccessEvent.CredentialIssued;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The role-based access policy of the API; see {@code docs/access.md}. A subject is a client's
 * name. A rule is written as {@code verbs:kinds[:labels]}. It "covers" an action if it matches all
 * objects that the action may concern, and "overlaps" it if it matches at least one.
 *
 * @param ca the CA for API certificates; null while access control is off
 * @param roles the rules of each role that is not built in
 * @param grants the roles of each subject
 * @param credentials by fingerprint
 * @param protection the rules that select which actions need a second person's approval
 * @param approvals by id
 */
public record Policy(
    @Nullable AccessEnabled ca,
    Map<String, List<Rule>> roles,
    Map<String, List<String>> grants,
    Map<String, CredentialIssued> credentials,
    List<Rule> protection,
    Map<String, Approval> approvals) {
  /** The entity ID under which the swarm's only policy is stored. */
  public static final String ID = "policy";

  /** The policy of a new swarm, with access control off. */
  public static final Policy NONE =
      new Policy(null, Map.of(), Map.of(), Map.of(), List.of(), Map.of());

  private static final String VIEWER_RULE =
      "read,logs:service,node,network,secret,config,swarm,history,container,image,volume,"
          + "cluster-volume";

  public static final Map<String, List<Rule>> BUILT_IN_ROLES =
      Map.of(
          "viewer",
          rules(VIEWER_RULE),
          "operator",
          rules(
              VIEWER_RULE,
              "create,update,delete,use:service,network,secret,config",
              "use:volume,image",
              "create,update,use:cluster-volume",
              "update:node"),
          "admin",
          Rights.ALL.rules());

  private static final Rule APPROVAL_LABEL_RULE =
      Rule.parse("update,delete,exec:*:io.skep.approval=required");
  private static final Set<Verb> UNPROTECTED_VERBS = Set.of(Verb.READ, Verb.LOGS, Verb.APPROVE);

  private static List<Rule> rules(String... texts) {
    return Stream.of(texts).map(Rule::parse).toList();
  }

  public Rights rights(List<String> subjects) {
    return new Rights(
        subjects.stream()
            .flatMap(subject -> grants.getOrDefault(subject, List.of()).stream())
            .flatMap(role -> rightsOfRole(role).rules().stream())
            .toList());
  }

  public Rights rightsOfRole(String role) {
    return new Rights(BUILT_IN_ROLES.getOrDefault(role, roles.getOrDefault(role, List.of())));
  }

  public List<CredentialIssued> certificates() {
    return credentials.values().stream().filter(each -> each.type().equals("certificate")).toList();
  }

  public Set<String> roleNames() {
    Set<String> names = new TreeSet<>(BUILT_IN_ROLES.keySet());
    names.addAll(roles.keySet());
    return names;
  }

  /** Returns the permissions needed to approve these actions; see {@link #needsApproval}. */
  public List<Action> approvalsFor(
      List<Action> actions, Supplier<Stream<Map<String, String>>> labels) {
    return actions.stream()
        .filter(each -> needsApproval(each, labels))
        .map(each -> new Action(Verb.APPROVE, each.kind(), each.labels()))
        .distinct()
        .toList();
  }

  /**
   * Whether the action needs approval; never while access control is off, nor for objects of one
   * host. Policy changes need it as long as any action does, because an admin could otherwise
   * create an approver of their own. {@code labels} supplies the labels of every object in the
   * swarm.
   */
  public boolean needsApproval(Action action, Supplier<Stream<Map<String, String>>> labels) {
    if (ca == null || UNPROTECTED_VERBS.contains(action.verb()) || !action.kind().isSwarmScoped()) {
      return false;
    }
    return action.kind() == Kind.ACCESS
        ? !protection.isEmpty()
            || labels
                .get()
                .anyMatch(
                    each -> each.entrySet().containsAll(APPROVAL_LABEL_RULE.labels().entrySet()))
        : APPROVAL_LABEL_RULE.covers(action)
            || protection.stream().anyMatch(rule -> rule.overlaps(action));
  }

  /** Whether a change grants no right and lifts no protection, and so needs no approval. */
  public boolean isOnlyTightenedBy(AccessEvent change) {
    return switch (change) {
      case AccessEvent.CredentialRevoked revoked -> true;
      case AccessEvent.RolesGranted it ->
          rights(List.of(it.subject())).includes(rightsOfRoles(it.roles()));
      case AccessEvent.RoleDefined it -> rightsOfRole(it.role()).includes(parseStored(it.rules()));
      case AccessEvent.ProtectionChanged it ->
          parseStored(it.rules()).includes(new Rights(protection));
      default -> false;
    };
  }

  private Rights rightsOfRoles(List<String> names) {
    return new Rights(names.stream().flatMap(role -> rightsOfRole(role).rules().stream()).toList());
  }

  private static Rights parseStored(List<String> rules) {
    return new Rights(rules.stream().map(Rule::parseStored).toList());
  }

  /** Whether these labels make the updates of a service need approval. */
  public boolean labelsRequireApproval(Map<String, String> labels) {
    return ca != null && APPROVAL_LABEL_RULE.covers(new Action(Verb.UPDATE, Kind.SERVICE, labels));
  }

  /** Returns an approval that has not expired, whatever its state. */
  public Optional<Approval> approval(String id, Instant now) {
    return Optional.ofNullable(approvals.get(id)).filter(each -> now.isBefore(each.expiresAt()));
  }
}
