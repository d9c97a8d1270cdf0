package io.skep.cli.hosts;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.client.DockerConfig;
import io.skep.cli.client.ResumeHint;
import io.skep.cli.client.SwarmContext;
import io.skep.cli.deploy.OperationCommand;
import io.skep.membership.hosts.ListedNode;
import io.skep.membership.hosts.MaintenanceOrder;
import io.skep.membership.hosts.ServiceCount;
import io.skep.model.UrlText;
import io.skep.model.display.PlainText;
import io.skep.model.json.PlainJson;
import io.skep.model.spec.node.Maintenance;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Takes the nodes of a Docker context out of service one at a time, for an upgrade or a reboot. A
 * node has the {@link Maintenance} label until it and the services are back, so that tasks with
 * local volumes on it wait for it however long that takes, and a later run knows where to resume.
 * {@code pollOrFail} polls until its function returns no problem (an empty string).
 */
final class RollingMaintenance implements AutoCloseable {
  /** How long services must keep all their tasks, because a crashing task runs at first. */
  private static final Duration STABILITY_PERIOD = Duration.ofSeconds(4);

  private final SwarmContext context;
  private final Duration timeout;
  private final List<String> ignoredServices;
  private final PrintWriter out;
  private final Map<String, RemoteHost> hosts = new LinkedHashMap<>();
  private final Map<String, String> unreachable = new HashMap<>();
  private final FailoverClient managers;
  private String unlockKey = "";

  /** Opens SSH connections to the hosts of the selected context. */
  RollingMaintenance(
      ApiClientOptions options, MaintenanceOptions maintenanceOptions, PrintWriter out) {
    this.timeout = maintenanceOptions.timeout();
    this.ignoredServices = maintenanceOptions.ignored();
    this.out = out;
    this.context =
        ContextChoice.existing(options, DockerConfig.of(System.getenv()), List.of())
            .orElseThrow(
                () ->
                    new CommandFailed(
                        "the logins of the nodes are not known; run skep setup USER@HOST... with all hosts"
                            + " first, which leaves their swarm as it is and makes a context"));
    List<RemoteHost> reachable = new ArrayList<>();
    for (SwarmContext.Host contextHost : context.hosts()) {
      RemoteHost host = new RemoteHost(contextHost.address());
      hosts.put(contextHost.nodeId(), host);
      try {
        host.open();
        JsonNode info = host.swarmInfo();
        String node = info.path("NodeID").asText();
        if (info.path("LocalNodeState").asText().matches("inactive|active")
            && !node.equals(contextHost.nodeId())) {
          throw host.failure(
              "it is no longer the node that this context knows; run skep setup again");
        }
        // managers first
        reachable.add(info.path("ControlAvailable").asBoolean() ? 0 : reachable.size(), host);
      } catch (CommandFailed failure) {
        unreachable.put(contextHost.nodeId(), failure.getMessage());
      }
    }
    if (reachable.isEmpty()) {
      close();
      throw new CommandFailed(String.join("; ", unreachable.values()));
    }
    managers = new FailoverClient(reachable);
  }

  String context() {
    return context.name();
  }

  FailoverClient managers() {
    return managers;
  }

  Duration timeout() {
    return timeout;
  }

  RemoteHost host(ListedNode node) {
    return Objects.requireNonNull(hosts.get(node.id()));
  }

  synchronized void printLine(String line) {
    out.println(line);
    out.flush();
  }

  /** Returns the nodes with these names or IDs, or all if empty. Fails if one is unreachable. */
  List<ListedNode> selectNodes(List<String> names) {
    List<ListedNode> all = managers.nodes();
    for (String name : names) {
      if (all.stream().noneMatch(node -> hasNameOrId(node, name))) {
        throw new CommandFailed(
            "node: %s (expected: one of %s)"
                .formatted(
                    PlainText.quoted(name),
                    all.stream().map(ListedNode::name).sorted().collect(Collectors.joining(", "))));
      }
    }
    List<ListedNode> chosen =
        all.stream()
            .filter(
                node -> names.isEmpty() || names.stream().anyMatch(name -> hasNameOrId(node, name)))
            .toList();
    for (ListedNode node : chosen) {
      String problem =
          hosts.containsKey(node.id())
              ? unreachable.get(node.id())
              : "the context has no login for it; add one with skep setup USER@HOST";
      if (problem != null) {
        throw new CommandFailed(
            "nothing was changed, as %s is out of reach (%s). To leave it out, name the other nodes."
                .formatted(node.name(), problem));
      }
    }
    Set<String> services =
        serviceCounts().stream().map(ServiceCount::name).collect(Collectors.toSet());
    ignoredServices.stream()
        .filter(name -> !services.contains(name))
        .forEach(
            name ->
                printLine(
                    "warning: --ignore: no running service is called " + PlainText.quoted(name)));
    return MaintenanceOrder.sorted(chosen);
  }

  private static boolean hasNameOrId(ListedNode node, String name) {
    return node.name().equals(name) || node.id().equals(name);
  }

  /** Prints a plan's warnings, and fails if its first node cannot be stopped safely. */
  void printWarnings(List<ListedNode> chosen) {
    List<ListedNode> all = managers.nodes();
    if (MaintenanceOrder.losesQuorumOnRestart(all)
        && chosen.stream().anyMatch(ListedNode::isManager)) {
      printLine(
          "warning: with fewer than three managers, the swarm takes no commands while one is away");
    }
    if (chosen.stream().noneMatch(ListedNode::isUnderMaintenance)) {
      serviceCounts().stream()
          .filter(count -> !count.runsAllTasks() && count.alwaysRestarts())
          .forEach(
              it ->
                  printLine(
                      "warning: %s has only %d of %d tasks now"
                          .formatted(it.name(), it.running(), it.desired())));
    }
    MaintenanceOrder.reasonNotToStop(chosen.getFirst(), all)
        .ifPresent(
            why -> {
              throw new CommandFailed("nothing was changed: " + why);
            });
  }

  private List<ServiceCount> serviceCounts() {
    return ServiceCount.of(managers.get("/services?status=true"));
  }

  /**
   * Does the work on each node in turn, and stops at the first failure. {@code work} returns once
   * the node's Skep daemon has been restarted; {@code finish} then changes the node's spec.
   */
  void forEachNode(
      List<ListedNode> chosen, Consumer<ListedNode> work, Consumer<ObjectNode> finish) {
    if (managers.get("/swarm").at("/Spec/EncryptionConfig/AutoLockManagers").asBoolean()) {
      unlockKey = managers.get("/swarm/unlockkey").path("UnlockKey").asText();
    }
    Set<String> remainingIds =
        chosen.stream().map(ListedNode::id).collect(Collectors.toCollection(HashSet::new));
    while (true) {
      List<ListedNode> remaining =
          MaintenanceOrder.sorted(
              managers.nodes().stream().filter(node -> remainingIds.contains(node.id())).toList());
      if (remaining.isEmpty()) {
        return;
      }
      ListedNode node = remaining.getFirst();
      try (ResumeHint _ = new ResumeHint(out)) {
        maintainNode(node, work, finish);
      } catch (CommandFailed failure) {
        throw new CommandFailed(
            "stopped at %s: %s. Fix that, and run this command again to go on."
                .formatted(node.name(), failure.getMessage()));
      }
      remainingIds.remove(node.id());
    }
  }

  private void maintainNode(
      ListedNode node, Consumer<ListedNode> work, Consumer<ObjectNode> finish) {
    requireQuorumWithout(node);
    List<ServiceCount> before =
        serviceCounts().stream()
            .filter(count -> !ignoredServices.contains(count.name()))
            // An interrupted run has lost the earlier counts, so they are estimated.
            .map(count -> node.isUnderMaintenance() ? count.assumedBaseline() : count)
            .toList();
    managers.updateNode(
        node.id(), spec -> spec.withObjectProperty("Labels").put(Maintenance.LABEL, "true"));
    work.accept(node);
    awaitNode(node);
    startStoppedServices(before);
    awaitServices(before, false);
    managers.updateNode(
        node.id(),
        finish.andThen(spec -> spec.withObjectProperty("Labels").remove(Maintenance.LABEL)));
    printLine(node.name() + ": is back, and so are the services");
  }

  /** Fails unless the node can be stopped safely. Call it again right before stopping the node. */
  void requireQuorumWithout(ListedNode node) {
    HostPolling.pollOrFail(
        Collections.min(List.of(timeout, Duration.ofMinutes(1))),
        () ->
            MaintenanceOrder.reasonNotToStop(managers.node(node.id()), managers.nodes())
                .orElse(""));
  }

  /** Waits until the node is active, and the managers know which of its containers run. */
  void awaitNode(ListedNode node) {
    RemoteHost host = host(node);
    HostPolling.pollOrFail(
        timeout,
        () -> {
          String state = host.nodeState();
          if (state.equals("locked") && !unlockKey.isEmpty()) {
            var _ =
                host.call(
                    api ->
                        api.post(
                            "/swarm/unlock",
                            PlainJson.MAPPER.createObjectNode().put("UnlockKey", unlockKey)));
          }
          return state.equals("active")
              ? ""
              : "its daemon is not active; on the host, see: journalctl -u skep";
        });
    HostPolling.pollOrFail(
        timeout,
        () ->
            managers.node(node.id()).isUp() && hasCurrentTaskStates(node)
                ? ""
                : "it is not ready; see skep why " + node.name());
  }

  private boolean hasCurrentTaskStates(ListedNode node) {
    List<String> running;
    try {
      running = host(node).call(api -> api.get("/containers/json")).findValuesAsText("Id");
    } catch (CommandFailed engineIsStarting) {
      return false;
    }
    return tasks(node)
        .filter(task -> task.at("/Status/State").asText().equals("running"))
        .allMatch(
            task -> running.contains(task.at("/Status/ContainerStatus/ContainerID").asText()));
  }

  Stream<JsonNode> tasks(ListedNode node) {
    String filters = "{\"node\":[\"" + node.id() + "\"],\"desired-state\":[\"running\"]}";
    return managers.get("/tasks?filters=" + UrlText.encode(filters)).valueStream();
  }

  /** Starts the services that ran before, but that their restart policy leaves stopped. */
  private void startStoppedServices(List<ServiceCount> before) {
    for (ServiceCount count : notRecovered(before)) {
      if (!count.alwaysRestarts()) {
        var _ =
            Subcommand.run(
                new OperationCommand.Start(),
                out,
                List.of(
                    "--host",
                    managers.lastResponder().socket(),
                    "--yes",
                    "--service",
                    count.name()));
      }
    }
  }

  private List<ServiceCount> notRecovered(List<ServiceCount> before) {
    return serviceCounts().stream()
        .filter(
            now ->
                before.stream()
                    .anyMatch(was -> was.name().equals(now.name()) && !now.hasRecovered(was)))
        .toList();
  }

  /** Runs a change, and waits until the updates that it starts end and the services recover. */
  void runAndAwaitUpdates(Runnable change) {
    List<ServiceCount> before =
        serviceCounts().stream().filter(it -> !ignoredServices.contains(it.name())).toList();
    change.run();
    awaitServices(before, true);
  }

  private void awaitServices(List<ServiceCount> before, boolean withUpdates) {
    Supplier<String> problem =
        () ->
            Stream.concat(
                    notRecovered(before).stream()
                        .map(
                            it ->
                                "%s has %d of %d tasks; see skep why %1$s, or add --ignore %1$s"
                                    .formatted(it.name(), it.running(), it.desired())),
                    Stream.of(withUpdates)
                        .filter(enabled -> enabled)
                        .flatMap(_ -> serviceCounts().stream())
                        .filter(
                            it ->
                                it.isUpdating()
                                    && before.stream()
                                        .anyMatch(
                                            was ->
                                                was.name().equals(it.name()) && !was.isUpdating()))
                        .map(it -> it.name() + " is still being updated"))
                .findFirst()
                .orElse("");
    HostPolling.pollOrFail(
        timeout,
        () -> {
          String now = problem.get();
          if (!now.isEmpty()) {
            return now;
          }
          HostPolling.pause(STABILITY_PERIOD);
          return problem.get();
        });
  }

  ObjectNode toJson(List<ListedNode> nodes, boolean isDryRun) {
    ObjectNode json =
        PlainJson.MAPPER.createObjectNode().put("context", context()).put("dryRun", isDryRun);
    nodes.stream().map(ListedNode::name).forEach(json.putArray("nodes")::add);
    return json;
  }

  @Override
  public void close() {
    hosts.values().forEach(RemoteHost::close);
  }
}
