package io.skep.membership.hosts;

import io.skep.model.display.PlainText;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.NetworkSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The changes that {@code skep setup} makes to turn hosts into a swarm. They follow from the
 * current state of the hosts and the swarm, so a rerun after an interruption plans only the rest.
 *
 * @param steps one for each host, in the order of the joins
 * @param lostNodes the lost nodes, which are removed first
 * @param promotions the workers of the swarm that become managers
 * @param encrypts whether the swarm's networks are encrypted by default
 * @param refusals the errors that prevent any change; empty if the plan can be carried out
 */
public record SetupPlan(
    List<Step> steps,
    List<ListedNode> lostNodes,
    List<ListedNode> promotions,
    boolean encrypts,
    List<String> notes,
    List<String> refusals) {
  /** Marks a swarm that {@code skep setup} has created, and whose defaults it maintains. */
  public static final String LABEL = "io.skep.setup";

  public static final int MAX_HOSTS = 100;
  public static final int MAX_MANAGERS = 7;
  private static final int DEFAULT_MANAGERS = 3;
  private static final long MAX_CLOCK_DIFFERENCE_SECONDS = 30;

  public enum JoinMode {
    CREATES,
    JOINS_AS_MANAGER,
    JOINS_AS_WORKER,
    IS_MEMBER
  }

  public record Step(HostFacts host, String address, JoinMode joinMode) {}

  /** A slot (one replica) with volumes on a node, and its {@link DataPolicy#LABEL} value. */
  public record SlotData(String slot, String node, String policy) {}

  /** An existing swarm, with the labels of its spec. */
  public record Swarm(
      String id, Map<String, String> labels, List<ListedNode> nodes, List<SlotData> data) {
    /** Only in a swarm that {@code skep setup} created does it maintain node roles and defaults. */
    public boolean isCreatedBySetup() {
      return labels.containsKey(LABEL);
    }

    public Optional<ListedNode> node(String nodeId) {
      return nodes.stream().filter(node -> node.id().equals(nodeId)).findFirst();
    }

    public Optional<IpAddress> managerAddress() {
      return nodes.stream()
          .filter(node -> node.isManager() && node.isUp())
          .flatMap(node -> IpAddress.parse(node.address()).stream())
          .findFirst();
    }
  }

  /**
   * The options of {@code skep setup}: the number of managers (0 for the default), the subnet of
   * the addresses to advertise (empty to choose automatically), the names or IDs of the {@code
   * lost} nodes to remove, and whether the reverse proxy is wanted.
   */
  public record Request(
      List<HostFacts> hosts, int managers, String subnet, List<String> lost, boolean wantsProxy) {
    public List<HostFacts> newHosts(@Nullable Swarm swarm) {
      return hosts.stream()
          .filter(host -> swarm == null || swarm.node(host.get(HostFacts.NODE_ID)).isEmpty())
          .toList();
    }

    public AddressChoice addresses(@Nullable Swarm swarm) {
      return new AddressChoice(
          newHosts(swarm), subnet, Optional.ofNullable(swarm).flatMap(Swarm::managerAddress));
    }
  }

  public Map<String, String> newSwarmLabels() {
    return Map.of(
        LABEL,
        "true",
        DataPolicy.LABEL,
        "never",
        NetworkSpec.ENCRYPTED_LABEL,
        String.valueOf(encrypts));
  }

  /** The swarm is null if no host is a manager and no Docker context names one. */
  public static SetupPlan of(Request request, @Nullable Swarm swarm) {
    List<String> notes = new ArrayList<>();
    List<String> refusals = new ArrayList<>(conflicts(request.hosts()));
    List<ListedNode> remaining = new ArrayList<>(swarm == null ? List.of() : swarm.nodes());
    List<ListedNode> removals = new ArrayList<>();
    for (String name : request.lost()) {
      List<ListedNode> matching =
          remaining.stream().filter(it -> it.name().equals(name) || it.id().equals(name)).toList();
      if (matching.isEmpty()) {
        notes.add("The swarm has no node " + PlainText.quoted(name) + " to remove.");
      } else if (matching.stream().noneMatch(ListedNode::isDown)) {
        refusals.add(
            "--remove: " + name + " (expected: a node that is down; see skep drain for others)");
      }
      matching.stream().filter(ListedNode::isDown).forEach(removals::add);
      remaining.removeAll(removals);
    }
    List<Step> members = new ArrayList<>();
    List<Step> joins = new ArrayList<>();
    AddressChoice addresses = request.addresses(swarm);
    for (HostFacts host : request.hosts()) {
      ListedNode node = swarm == null ? null : swarm.node(host.get(HostFacts.NODE_ID)).orElse(null);
      if (node != null) {
        members.add(new Step(host, node.address(), JoinMode.IS_MEMBER));
        continue;
      }
      String address = addresses.addressOf(host).map(IpAddress::text).orElse("");
      joinProblems(host, address, request, remaining)
          .forEach(problem -> refusals.add(host.userAndHost() + ": " + problem));
      // A reinstalled host replaces the down node that has the same address.
      remaining.stream()
          .filter(it -> it.isDown() && it.address().equals(address))
          .forEach(removals::add);
      remaining.removeAll(removals);
      joins.add(new Step(host, address, JoinMode.JOINS_AS_WORKER));
    }
    // A slot's data policy says when it may start empty elsewhere: freely, never, or after a delay.
    for (ListedNode node : removals) {
      Stream.ofNullable(swarm)
          .flatMap(it -> it.data().stream())
          .filter(it -> it.node().equals(node.id()) && !it.policy().equals("freely"))
          .forEach(
              it -> {
                String prefix = "%s has its data on %s, and ".formatted(it.slot(), node.name());
                if (it.policy().equals("never")) {
                  notes.add(prefix + "keeps waiting until you restore them.");
                } else {
                  refusals.add(
                      prefix
                          + "would start empty; first restore them, or run skep data policy never");
                }
              });
    }
    if (joins.stream().map(Step::address).filter(it -> !it.isEmpty()).distinct().count()
        < joins.stream().filter(step -> !step.address().isEmpty()).count()) {
      refusals.add(
          "two hosts have the same address; choose a network that they share with --subnet");
    }

    int missing = missingManagers(request, swarm, remaining, joins.size(), refusals);
    for (int i = 0; i < joins.size() && missing > 0; i++, missing--) {
      Step step = joins.get(i);
      JoinMode joinMode = swarm == null && i == 0 ? JoinMode.CREATES : JoinMode.JOINS_AS_MANAGER;
      joins.set(i, new Step(step.host(), step.address(), joinMode));
    }
    List<ListedNode> promotions =
        remaining.stream().filter(node -> !node.isManager() && node.isUp()).limit(missing).toList();
    remaining.stream()
        .filter(node -> node.isManager() && node.isDown())
        .forEach(
            node ->
                notes.add(
                    "The manager %s is down. If it is lost for good, add --remove %1$s, which fills its place."
                        .formatted(node.name())));

    boolean isPublic =
        joins.stream()
            .flatMap(step -> IpAddress.parse(step.address()).stream())
            .anyMatch(address -> !address.isPrivate());
    boolean encrypts =
        swarm == null ? isPublic : "true".equals(swarm.labels().get(NetworkSpec.ENCRYPTED_LABEL));
    if (swarm != null && isPublic && !encrypts) {
      boolean wasPrivate = swarm.managerAddress().filter(IpAddress::isPrivate).isPresent();
      (wasPrivate && request.subnet().isEmpty() ? refusals : notes)
          .add(
              "A new host would use a public address, and this swarm does not encrypt its networks by"
                  + " default. Connect the host to the nodes' network, or name its own with --subnet.");
    }
    return new SetupPlan(
        Stream.concat(members.stream(), joins.stream()).toList(),
        removals,
        promotions,
        encrypts,
        notes,
        refusals);
  }

  /**
   * Returns how many managers to add. A swarm gets three once it has three nodes, because two are
   * no safer than one. A swarm created by hand only gets a replacement for each removed manager.
   */
  private static int missingManagers(
      Request request,
      @Nullable Swarm swarm,
      List<ListedNode> remaining,
      int joins,
      List<String> refusals) {
    int current = (int) remaining.stream().filter(ListedNode::isManager).count();
    int possible =
        current
            + joins
            + (int) remaining.stream().filter(it -> !it.isManager() && it.isUp()).count();
    int byDefault =
        swarm == null || swarm.isCreatedBySetup()
            ? (possible >= DEFAULT_MANAGERS ? DEFAULT_MANAGERS : 1)
            : 0;
    int previous =
        swarm == null ? 0 : (int) swarm.nodes().stream().filter(ListedNode::isManager).count();
    int desired =
        request.managers() > 0
            ? request.managers()
            : Math.max(byDefault, Math.min(previous, possible));
    if (desired > possible || desired < current) {
      refusals.add(
          "--managers: %d (expected: %d to %d; docker node demote makes fewer)"
              .formatted(desired, Math.max(1, current), possible));
    }
    return Math.max(0, desired - current);
  }

  private static List<String> joinProblems(
      HostFacts host, String address, Request request, List<ListedNode> nodes) {
    if (host.hasFact("has-swarm-data") || host.hasFact(HostFacts.NODE_ID)) {
      return List.of(
          switch (host.get(HostFacts.NODE_STATE)) {
            case "" ->
                "it has the data of a swarm, but Skep does not answer; on the host, see: systemctl status skep";
            case "locked" -> "its swarm is locked; run docker swarm unlock there";
            default ->
                "it is a node of another swarm, or of one whose managers were not named or do not"
                    + " answer; name its context or a manager of its swarm, or leave this host out";
          });
    }
    List<String> problems = new ArrayList<>(HostChecks.problems(host, request.wantsProxy()));
    if (address.isEmpty()) {
      problems.add(
          "addresses: %s (expected: one %s)"
              .formatted(
                  host.addresses(),
                  request.subnet().isEmpty()
                      ? "that the other nodes reach"
                      : "in " + request.subnet()));
    }
    nodes.stream()
        .filter(node -> !node.isDown())
        .filter(node -> node.name().equals(host.hostname()) || node.address().equals(address))
        .forEach(
            node ->
                problems.add(
                    "the node %s at %s has its name or its address, and is not down"
                        .formatted(node.name(), node.address())));
    return problems;
  }

  /** Returns the conflicts between hosts: equal kernel boot IDs or host names, and clock skew. */
  private static List<String> conflicts(List<HostFacts> hosts) {
    List<String> problems = new ArrayList<>();
    for (int i = 0; i < hosts.size(); i++) {
      HostFacts host = hosts.get(i);
      for (HostFacts other : hosts.subList(0, i)) {
        String both = other.userAndHost() + " and " + host.userAndHost();
        long skewSeconds =
            Math.abs(host.number(HostFacts.CLOCK_OFFSET) - other.number(HostFacts.CLOCK_OFFSET));
        if (host.get("boot").equals(other.get("boot"))) {
          problems.add(both + " are the same host");
        } else if (host.hostname().equals(other.hostname())
            && !(host.hasFact(HostFacts.NODE_ID) && other.hasFact(HostFacts.NODE_ID))) {
          problems.add(
              "%s are both called %s; rename one with hostnamectl set-hostname"
                  .formatted(both, host.hostname()));
        } else if (skewSeconds > MAX_CLOCK_DIFFERENCE_SECONDS && other.equals(hosts.getFirst())) {
          problems.add(
              "the clocks of %s are %d s apart (expected: <= %d; install systemd-timesyncd)"
                  .formatted(both, skewSeconds, MAX_CLOCK_DIFFERENCE_SECONDS));
        }
      }
    }
    return problems;
  }
}
