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
import io.skep.membership.hosts.ServiceCount;
import io.skep.membership.hosts.UpkeepOrder;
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
 * node has the {@link Maintenance} label until it and the services are back, so that its databases
 * wait for it however long that takes, and a later run knows where to resume.
 */
final class Upkeep implements AutoCloseable {
  /** How long services must stay at full strength, because a crashing task runs at first. */
  private static final Duration SETTLING_TIME = Duration.ofSeconds(4);

  private final SwarmContext context;
  private final Duration timeout;
  private final List<String> ignored;
  private final PrintWriter out;
  private final Map<String, RemoteHost> hosts = new LinkedHashMap<>();
  private final Map<String, String> unreachable = new HashMap<>();
  private final Managers managers;
  private String unlockKey = "";

  /** Logs in to the hosts of the selected context. */
  Upkeep(ApiClientOptions options, UpkeepOptions upkeep, PrintWriter out) {
    this.timeout = upkeep.timeout();
    this.ignored = upkeep.ignored();
    this.out = out;
    this.context =
        ContextChoice.existing(options, DockerConfig.of(System.getenv()), List.of())
            .orElseThrow(
                () ->
                    new CommandFailed(
                        "the logins of the nodes are not known; run skep setup USER@HOST... with all hosts"
                            + " first, which leaves their swarm as it is and makes a context"));
    List<RemoteHost> answering = new ArrayList<>();
    for (SwarmContext.Host known : context.hosts()) {
      RemoteHost host = new RemoteHost(known.address());
      hosts.put(known.node(), host);
      try {
        host.open();
        JsonNode info = host.info();
        String node = info.path("NodeID").asText();
        if (info.path("LocalNodeState").asText().matches("inactive|active")
            && !node.equals(known.node())) {
          throw host.failure(
              "it is no longer the node that this context knows; run skep setup again");
        }
        answering.add(info.path("ControlAvailable").asBoolean() ? 0 : answering.size(), host);
      } catch (CommandFailed failure) {
        unreachable.put(known.node(), failure.getMessage());
      }
    }
    if (answering.isEmpty()) {
      close();
      throw new CommandFailed(String.join("; ", unreachable.values()));
    }
    managers = new Managers(answering);
  }

  String context() {
    return context.name();
  }

  Managers managers() {
    return managers;
  }

  Duration timeout() {
    return timeout;
  }

  RemoteHost host(ListedNode node) {
    return Objects.requireNonNull(hosts.get(node.id()));
  }

  synchronized void say(String line) {
    out.println(line);
    out.flush();
  }

  /** Returns the nodes with these names or IDs, or all if empty. Fails if one is unreachable. */
  List<ListedNode> choose(List<String> names) {
    List<ListedNode> all = managers.nodes();
    for (String name : names) {
      if (all.stream().noneMatch(node -> isCalled(node, name))) {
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
                node -> names.isEmpty() || names.stream().anyMatch(name -> isCalled(node, name)))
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
    Set<String> services = counts().stream().map(ServiceCount::name).collect(Collectors.toSet());
    ignored.stream()
        .filter(name -> !services.contains(name))
        .forEach(
            name ->
                say("warning: --ignore: no running service is called " + PlainText.quoted(name)));
    return UpkeepOrder.sorted(chosen);
  }

  private static boolean isCalled(ListedNode node, String name) {
    return node.name().equals(name) || node.id().equals(name);
  }

  /** Prints a plan's warnings, and fails if its first node cannot be stopped safely. */
  void printWarnings(List<ListedNode> chosen) {
    List<ListedNode> all = managers.nodes();
    if (UpkeepOrder.pausesCommands(all) && chosen.stream().anyMatch(ListedNode::isManager)) {
      say("warning: with fewer than three managers, the swarm takes no commands while one is away");
    }
    if (chosen.stream().noneMatch(ListedNode::isUnderMaintenance)) {
      counts().stream()
          .filter(count -> !count.isComplete() && count.restarts())
          .forEach(
              it ->
                  say(
                      "warning: %s has only %d of %d tasks now"
                          .formatted(it.name(), it.running(), it.desired())));
    }
    UpkeepOrder.obstacle(chosen.getFirst(), all)
        .ifPresent(
            why -> {
              throw new CommandFailed("nothing was changed: " + why);
            });
  }

  private List<ServiceCount> counts() {
    return ServiceCount.of(managers.get("/services?status=true"));
  }

  /**
   * Does the work on each node in turn, and stops at the first failure.
   *
   * @param work returns when the node's daemon has been started again
   * @param finish changes the spec of a node that is done
   */
  void inTurn(List<ListedNode> chosen, Consumer<ListedNode> work, Consumer<ObjectNode> finish) {
    if (managers.get("/swarm").at("/Spec/EncryptionConfig/AutoLockManagers").asBoolean()) {
      unlockKey = managers.get("/swarm/unlockkey").path("UnlockKey").asText();
    }
    Set<String> left =
        chosen.stream().map(ListedNode::id).collect(Collectors.toCollection(HashSet::new));
    while (true) {
      List<ListedNode> rest =
          UpkeepOrder.sorted(
              managers.nodes().stream().filter(node -> left.contains(node.id())).toList());
      if (rest.isEmpty()) {
        return;
      }
      ListedNode node = rest.getFirst();
      try (ResumeHint _ = new ResumeHint(out)) {
        one(node, work, finish);
      } catch (CommandFailed failure) {
        throw new CommandFailed(
            "stopped at %s: %s. Mend that, and run this command again to go on."
                .formatted(node.name(), failure.getMessage()));
      }
      left.remove(node.id());
    }
  }

  private void one(ListedNode node, Consumer<ListedNode> work, Consumer<ObjectNode> finish) {
    requireQuorumWithout(node);
    List<ServiceCount> before =
        counts().stream()
            .filter(count -> !ignored.contains(count.name()))
            .map(count -> node.isUnderMaintenance() ? count.asIfComplete() : count)
            .toList();
    managers.update(
        node.id(), spec -> spec.withObjectProperty("Labels").put(Maintenance.LABEL, "true"));
    work.accept(node);
    awaitNode(node);
    startEnded(before);
    awaitServices(before, false);
    managers.update(
        node.id(),
        finish.andThen(spec -> spec.withObjectProperty("Labels").remove(Maintenance.LABEL)));
    say(node.name() + ": is back, and so are the services");
  }

  /** Fails unless the node can be stopped safely. Call it again right before stopping the node. */
  void requireQuorumWithout(ListedNode node) {
    Waiting.require(
        Collections.min(List.of(timeout, Duration.ofMinutes(1))),
        () -> UpkeepOrder.obstacle(managers.node(node.id()), managers.nodes()).orElse(""));
  }

  /** Waits until the node is active, and the managers know which of its containers run. */
  void awaitNode(ListedNode node) {
    RemoteHost host = host(node);
    Waiting.require(
        timeout,
        () -> {
          String state = host.state();
          if (state.equals("locked") && !unlockKey.isEmpty()) {
            var _ =
                host.ask(
                    api ->
                        api.post(
                            "/swarm/unlock",
                            PlainJson.MAPPER.createObjectNode().put("UnlockKey", unlockKey)));
          }
          return state.equals("active")
              ? ""
              : "its daemon is not active; on the host, see: journalctl -u skep";
        });
    Waiting.require(
        timeout,
        () ->
            managers.node(node.id()).isUp() && isReported(node)
                ? ""
                : "it is not ready; see skep why " + node.name());
  }

  private boolean isReported(ListedNode node) {
    List<String> running;
    try {
      running = host(node).ask(api -> api.get("/containers/json")).findValuesAsText("Id");
    } catch (CommandFailed engineIsStarting) {
      return false;
    }
    return tasks(node)
        .filter(task -> task.at("/Status/State").asText().equals("running"))
        .allMatch(
            task -> running.contains(task.at("/Status/ContainerStatus/ContainerID").asText()));
  }

  /** Returns the node's tasks whose desired state is running. */
  Stream<JsonNode> tasks(ListedNode node) {
    String filters = "{\"node\":[\"" + node.id() + "\"],\"desired-state\":[\"running\"]}";
    return managers.get("/tasks?filters=" + UrlText.encode(filters)).valueStream();
  }

  /** Starts the services that ran before, but that their restart policy leaves stopped. */
  private void startEnded(List<ServiceCount> before) {
    for (ServiceCount count : missing(before)) {
      if (!count.restarts()) {
        var _ =
            Subcommand.run(
                new OperationCommand.Start(),
                out,
                List.of("--host", managers.current().socket(), "--yes", "--service", count.name()));
      }
    }
  }

  private List<ServiceCount> missing(List<ServiceCount> before) {
    return counts().stream()
        .filter(
            now ->
                before.stream().anyMatch(was -> was.name().equals(now.name()) && !now.isBack(was)))
        .toList();
  }

  /** Runs a change, and waits until the updates that it starts end and the services recover. */
  void afterUpdates(Runnable change) {
    List<ServiceCount> before =
        counts().stream().filter(it -> !ignored.contains(it.name())).toList();
    change.run();
    awaitServices(before, true);
  }

  private void awaitServices(List<ServiceCount> before, boolean withUpdates) {
    Supplier<String> problem =
        () ->
            Stream.concat(
                    missing(before).stream()
                        .map(
                            it ->
                                "%s has %d of %d tasks; see skep why %1$s, or add --ignore %1$s"
                                    .formatted(it.name(), it.running(), it.desired())),
                    Stream.of(withUpdates)
                        .filter(asked -> asked)
                        .flatMap(_ -> counts().stream())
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
    Waiting.require(
        timeout,
        () -> {
          String now = problem.get();
          if (!now.isEmpty()) {
            return now;
          }
          Waiting.pause(SETTLING_TIME);
          return problem.get();
        });
  }

  ObjectNode json(List<ListedNode> nodes, boolean isDryRun) {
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
