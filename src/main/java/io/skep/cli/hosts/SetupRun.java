package io.skep.cli.hosts;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.client.DockerConfig;
import io.skep.cli.client.SwarmContext;
import io.skep.cli.output.Table;
import io.skep.membership.hosts.HostFacts;
import io.skep.membership.hosts.IpAddress;
import io.skep.membership.hosts.ListedNode;
import io.skep.membership.hosts.SetupPlan;
import io.skep.membership.hosts.SetupPlan.JoinMode;
import io.skep.membership.hosts.SetupPlan.Step;
import io.skep.model.Feature;
import io.skep.model.json.PlainJson;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Executes the {@link SetupPlan} of {@code skep setup}, which makes a swarm of hosts over SSH. Each
 * step is safe to repeat. The context is the named list of the swarm's hosts that the CLI stores on
 * this machine. A host's fact "skep" is its installed version.
 */
final class SetupRun {
  private static final int CONTROL_PORT = 2377;
  private static final Duration NODE_TIMEOUT = Duration.ofMinutes(5);
  private static final Duration NETWORK_TIMEOUT = Duration.ofSeconds(45);

  private final SetupPlan plan;
  private final HostInventory inventory;
  private final PackageOptions packages;
  private final String context;
  private final PrintWriter out;

  /** The node ID of each host that is in the swarm. */
  private final Map<RemoteHost, String> members = new LinkedHashMap<>();

  SetupRun(
      SetupPlan plan,
      HostInventory inventory,
      PackageOptions packages,
      String context,
      PrintWriter out) {
    this.plan = plan;
    this.inventory = inventory;
    this.packages = packages;
    this.context = context;
    this.out = out;
  }

  private synchronized void printLine(String line) {
    out.println(line);
    out.flush();
  }

  private List<Step> steps(JoinMode... modes) {
    return plan.steps().stream().filter(step -> List.of(modes).contains(step.joinMode())).toList();
  }

  /** Creates or extends the swarm, and returns a client for its API. */
  FailoverClient run() {
    install();
    steps(JoinMode.IS_MEMBER)
        .forEach(
            step -> members.put(inventory.host(step.host()), step.host().get(HostFacts.NODE_ID)));
    FailoverClient managers = inventory.managers().orElseGet(this::create);
    saveContext(managers);
    plan.lostNodes().forEach(managers::removeNode);
    JsonNode tokens = managers.get("/swarm").path("JoinTokens");
    List<String> addresses =
        managers.get("/nodes").findValues("ManagerStatus").stream()
            .filter(status -> status.path("Reachability").asText().equals("reachable"))
            .map(status -> status.path("Addr").asText())
            .toList();
    // Managers join one by one, because Raft adds one member at a time.
    for (Step step : steps(JoinMode.JOINS_AS_MANAGER)) {
      members.put(
          inventory.host(step.host()), join(step, addresses, tokens.path("Manager").asText()));
      awaitNodes(managers);
      saveContext(managers);
    }
    List<Step> workers = steps(JoinMode.JOINS_AS_WORKER);
    List<String> ids =
        HostPolling.inParallel(
            workers, step -> join(step, addresses, tokens.path("Worker").asText()));
    IntStream.range(0, ids.size())
        .forEach(i -> members.put(inventory.host(workers.get(i).host()), ids.get(i)));
    for (ListedNode node : plan.promotions()) {
      managers.updateNode(node.id(), spec -> spec.put("Role", "manager"));
      awaitNodes(managers);
      printLine(node.name() + ": is a manager now");
    }
    awaitNodes(managers);
    saveContext(managers);
    SetupPlan.Swarm existingSwarm = inventory.swarm();
    if (existingSwarm == null || existingSwarm.isCreatedBySetup()) {
      enableBackups(managers);
    }
    return managers;
  }

  /** Installs Docker and Skep. No host starts installing until all have Skep's package. */
  private void install() {
    List<Step> newHosts =
        steps(JoinMode.CREATES, JoinMode.JOINS_AS_MANAGER, JoinMode.JOINS_AS_WORKER);
    List<HostFacts> withoutSkep =
        newHosts.stream().map(Step::host).filter(host -> !host.hasFact("skep")).toList();
    packages.buildMissingPackages(withoutSkep, this::printLine);
    if (!withoutSkep.isEmpty()) {
      printLine("Bringing the package to the hosts");
    }
    List<PackageOptions.StagedPackage> prepared =
        HostPolling.inParallel(withoutSkep, host -> packages.stage(inventory.host(host), host));
    Stream.concat(
            prepared.stream(),
            newHosts.stream()
                .filter(step -> step.host().hasFact("skep"))
                .map(step -> new PackageOptions.StagedPackage("", step.host().get("skep"), "")))
        .filter(
            each ->
                !each.release().supports(Feature.DEFAULT_ENCRYPTION) && inventory.swarm() == null)
        .findFirst()
        .ifPresent(this::handleOldRelease);
    SetupPlan.Swarm swarm = inventory.swarm();
    var _ =
        HostPolling.inParallel(
            plan.steps(),
            step -> {
              RemoteHost host = inventory.host(step.host());
              if (newHosts.contains(step)) {
                int index = withoutSkep.indexOf(step.host());
                host.runPackageScript( // Each word is a function of packages.sh; "true" skips one.
                    String.join(
                        "; ",
                        index < 0 ? "update_lists" : "true",
                        "install_engine",
                        index < 0 ? "true" : prepared.get(index).installCommand(),
                        "install_wireguard",
                        swarm == null || swarm.isCreatedBySetup() ? "enable_image_cleanup" : "true",
                        "start_daemon"));
                host.awaitDaemon();
                printLine(step.host().hostname() + ": Docker and Skep are running");
              }
              String user = host.shell().loginUser();
              return host.run(
                  "skep context --host unix:///run/skep/skep.sock --user "
                      + RemoteHost.shellQuoted(user)
                      + " >&2");
            });
  }

  /** Warns or fails for a release that cannot give a new swarm the usual defaults. */
  private void handleOldRelease(PackageOptions.StagedPackage old) {
    if (plan.encrypts()) {
      throw new CommandFailed(
          "Skep %s cannot encrypt networks by default (expected for public addresses: 0.5.0 or later)"
              .formatted(old.version()));
    }
    printLine(
        "warning: with Skep %s, tasks wait for their data only five minutes, until you upgrade"
            .formatted(old.version()));
  }

  private static ObjectNode requestWithAddresses(Step step) {
    IpAddress address = new IpAddress(step.address());
    return PlainJson.MAPPER
        .createObjectNode()
        .put(
            "ListenAddr", new IpAddress(address.isIpv6() ? "::" : "0.0.0.0").withPort(CONTROL_PORT))
        .put("AdvertiseAddr", address.withPort(CONTROL_PORT));
  }

  private FailoverClient create() {
    Step step = steps(JoinMode.CREATES).getFirst();
    RemoteHost host = inventory.host(step.host());
    ObjectNode request = requestWithAddresses(step);
    plan.newSwarmLabels().forEach(request.withObject("/Spec/Labels")::put);
    members.put(host, host.call(api -> api.post("/swarm/init", request)).asText());
    printLine(step.host().hostname() + ": has created the swarm");
    return new FailoverClient(List.of(host));
  }

  /** Joins a host to the swarm, and returns its node ID. */
  private String join(Step step, List<String> managers, String token) {
    RemoteHost host = inventory.host(step.host());
    ObjectNode request = requestWithAddresses(step).put("JoinToken", token);
    managers.forEach(request.putArray("RemoteAddrs")::add);
    try {
      var _ = host.call(api -> api.post("/swarm/join", request));
    } catch (CommandFailed failure) {
      // A slow join continues after its request has failed.
      var _ =
          HostPolling.pollUntilResolved(
              NODE_TIMEOUT, () -> host.nodeState().equals("pending") ? "pending" : "");
      if (!host.nodeState().equals("active")) {
        throw new CommandFailed(
            failure.getMessage() + "; it must reach " + String.join(" or ", managers));
      }
    }
    printLine(
        step.host().hostname()
            + ": has joined as a "
            + (step.joinMode() == JoinMode.JOINS_AS_WORKER ? "worker" : "manager"));
    return host.swarmInfo().path("NodeID").asText();
  }

  private void awaitNodes(FailoverClient managers) {
    Set<String> newOrPromoted =
        Stream.concat(
                members.entrySet().stream()
                    .filter(each -> !inventory.facts(each.getKey()).hasFact(HostFacts.NODE_ID))
                    .map(Map.Entry::getValue),
                plan.promotions().stream().map(ListedNode::id))
            .collect(Collectors.toSet());
    HostPolling.pollOrFail(
        NODE_TIMEOUT,
        () ->
            managers.nodes().stream()
                .filter(node -> newOrPromoted.contains(node.id()) && !node.isUp())
                .map(
                    node ->
                        node.state().equals("ready")
                            ? node.name()
                                + " is no reachable manager; the managers need port 2378/tcp of each other"
                            : node.name() + " is not ready; see skep doctor there")
                .findFirst()
                .orElse(""));
  }

  /** Saves the context with the hosts whose nodes still exist, reachable managers first. */
  private void saveContext(FailoverClient managers) {
    Map<String, ListedNode> nodes =
        managers.nodes().stream().collect(Collectors.toMap(ListedNode::id, node -> node));
    Map<String, SwarmContext.Host> hosts = new LinkedHashMap<>();
    inventory.contextHosts().forEach(host -> hosts.put(host.nodeId(), host));
    members.forEach((host, id) -> hosts.put(id, new SwarmContext.Host(host.address(), id)));
    List<SwarmContext.Host> remaining =
        hosts.values().stream()
            .filter(host -> nodes.containsKey(host.nodeId()))
            .sorted(
                Comparator.comparing(
                    host -> !Objects.requireNonNull(nodes.get(host.nodeId())).isReachable()))
            .toList();
    try {
      new SwarmContext(context, managers.get("/swarm").path("ID").asText(), remaining)
          .save(DockerConfig.of(System.getenv()));
    } catch (IOException e) {
      throw new CommandFailed(
          "cannot save the context " + context + ": " + CommandFailed.reason(e));
    }
  }

  private void enableBackups(FailoverClient managers) {
    Set<String> ids =
        managers.nodes().stream()
            .filter(ListedNode::isReachable)
            .map(ListedNode::id)
            .collect(Collectors.toSet());
    Map<RemoteHost, HostFacts> hosts = new LinkedHashMap<>();
    members.forEach(
        (host, id) -> {
          if (ids.contains(id)) {
            hosts.put(host, inventory.facts(host));
          }
        });
    new SwarmBackups(context, this::printLine).enable(hosts);
  }

  /** Fails if a fault or an unchecked node remains after a grace period for new nodes. */
  void checkNetwork(FailoverClient managers) {
    Set<String> down =
        managers.nodes().stream()
            .filter(ListedNode::isDown)
            .map(ListedNode::name)
            .collect(Collectors.toSet());
    ArrayNode faults = PlainJson.MAPPER.createArrayNode();
    String problem =
        HostPolling.pollUntilResolved(
            NETWORK_TIMEOUT,
            () -> {
              JsonNode check = managers.get("/skep/v1/networks/check");
              faults.removeAll();
              Stream.concat(
                      check.path("faults").valueStream(), check.path("unchecked").valueStream())
                  .filter(
                      it ->
                          !down.contains(it.path("from").asText())
                              && !down.contains(it.path("to").asText()))
                  .forEach(faults::add);
              return faults.isEmpty() ? "" : "the network check has failed";
            });
    if (!problem.isEmpty()) {
      Table.of(faults, "from", "to", "problem", "remedy").print(out);
      out.flush();
      throw new CommandFailed(problem);
    }
    printLine(
        "The network check has found no fault"
            + (down.isEmpty() ? "" : " between the nodes that are up"));
  }
}
