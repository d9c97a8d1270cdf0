package io.skep.diagnosis.network;

import io.skep.agent.engine.PacketSizes;
import io.skep.dispatcher.NetworkFeed;
import io.skep.entity.service.Service;
import io.skep.model.NetworkId;
import io.skep.model.NodeId;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentAnswer.Encryption;
import io.skep.protocol.AgentAnswer.Path;
import io.skep.protocol.AgentAnswer.PathsClosed;
import io.skep.protocol.AgentAnswer.PathsOpen;
import io.skep.protocol.AgentAnswer.PathsTried;
import io.skep.protocol.AgentAnswer.Unable;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.AgentQuestion.ClosePaths;
import io.skep.protocol.AgentQuestion.OpenPaths;
import io.skep.protocol.AgentQuestion.OpenPaths.Scope;
import io.skep.protocol.AgentQuestion.TryPaths;
import io.skep.protocol.AgentQuestions;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.OverlayNetwork;
import io.skep.protocol.TaskEnd;
import io.skep.state.Endpoints;
import io.skep.state.SharedObjects;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One check of the network paths between nodes. It has three steps, each sent to all nodes in
 * parallel: listen for probes ({@link OpenPaths}), send probes ({@link TryPaths}), and report whose
 * probes arrived ({@link ClosePaths}). A {@link TaskEnd} is a socket at which a task answers
 * probes.
 */
final class PathCheck {
  /** Longer than a busy node needs for a step. */
  private static final Duration STEP_TIMEOUT = Duration.ofSeconds(15);

  private static final String UNCHECKED_PREFIX = "cannot be checked: ";

  private final AgentQuestions agents;
  private final Map<String, Peer> nodes = new LinkedHashMap<>();
  private final List<NetworkFault> faults = new ArrayList<>();

  /** {@code faults} covers the closed ports too, but not the broken paths to tasks. */
  record Findings(
      List<NetworkFault> faults,
      List<PathResults.BlockedPort> closedPorts,
      List<TaskPaths.BrokenPath> brokenPaths) {}

  private PathCheck(AgentQuestions agents, List<Peer> nodes) {
    this.agents = agents;
    nodes.forEach(node -> this.nodes.put(node.id(), node));
  }

  /** Checks the paths that begin or end at one of the selected nodes; blocks. */
  static Findings of(
      SwarmView view,
      List<Peer> nodes,
      Set<NodeId> selected,
      @Nullable Scope scope,
      AgentQuestions agents) {
    List<OverlayNetwork> networks = networks(view, scope);
    OpenPaths question =
        new OpenPaths(NetworkFeed.overlayPort(view), mtu(networks, nodes), nodes, scope);
    return new PathCheck(agents, nodes).run(question, networks, selected);
  }

  /** Returns the networks to check. {@link Scope#SIZES}, the MTU check, skips unused ones. */
  static List<OverlayNetwork> networks(SwarmView view, @Nullable Scope scope) {
    SharedObjects shared = view.shared();
    Set<NetworkId> used = new HashSet<>();
    for (Versioned<Service> service : view.services().values()) {
      ServiceSpec spec = service.value().spec();
      TaskSpec task = spec.taskTemplate();
      used.addAll(task == null ? List.of() : Endpoints.taskNetworks(task, spec, shared));
    }
    return shared.networks().entrySet().stream()
        .filter(
            each ->
                scope != Scope.SIZES
                    || used.contains(each.getKey())
                    || !each.getValue().value().containers().isEmpty())
        .flatMap(each -> NetworkFeed.overlayNetwork(view, each.getKey()).stream())
        .toList();
  }

  /** The size of the largest packet that must pass inside VXLAN, in bytes. */
  static int mtu(List<OverlayNetwork> networks, List<Peer> nodes) {
    PacketSizes sizes = PacketSizes.of(nodes);
    return networks.stream().mapToInt(sizes::requiredPathMtu).max().orElse(sizes.underlayMtu())
        - sizes.vxlanOverhead();
  }

  private Findings run(OpenPaths question, List<OverlayNetwork> networks, Set<NodeId> selected) {
    boolean encrypted = networks.stream().anyMatch(OverlayNetwork::isEncrypted);
    Map<String, PathsOpen> open = queryAll(PathsOpen.class, id -> question);
    Map<String, List<TaskEnd>> tasksByNode = new TreeMap<>();
    open.forEach((id, answer) -> tasksByNode.put(id, answer.tasks()));
    Map<String, Map<String, Path>> probed = new HashMap<>();
    Map<String, List<TaskEnd.Lost>> unreachedTasks = new HashMap<>();
    queryAll(
            PathsTried.class,
            id ->
                new TryPaths(
                    checkNumber(open, id),
                    peersToProbe(id, selected),
                    TaskPaths.probeTargets(id, tasksByNode)))
        .forEach(
            (id, answer) -> {
              probed.put(id, answer.paths());
              unreachedTasks.put(id, answer.lost());
            });
    Map<String, List<String>> stoppedTasks = new HashMap<>();
    Map<String, Set<String>> receivedFrom = new HashMap<>();
    Map<String, Encryption> encryption = new HashMap<>();
    queryAll(PathsClosed.class, id -> new ClosePaths(checkNumber(open, id)))
        .forEach(
            (id, answer) -> {
              receivedFrom.put(id, Set.copyOf(answer.heard())); // the nodes whose probes arrived
              stoppedTasks.put(id, answer.ended());
              if (encrypted && answer.encryption() != null) {
                encryption.put(id, answer.encryption());
              }
            });
    Map<String, String> devices = new HashMap<>();
    open.forEach((id, answer) -> devices.put(id, answer.device()));
    PathResults results =
        new PathResults(
            question.port(),
            question.mtu(),
            networks,
            nodes,
            devices,
            probed,
            receivedFrom,
            encryption);
    faults.addAll(results.faults());
    Map<String, String> names = new HashMap<>();
    networks.forEach(network -> names.put(network.id(), network.name()));
    // Omits the broken paths to tasks that one of the faults already explains.
    return new Findings(
        faults,
        results.closedPorts(),
        TaskPaths.brokenPaths(nodes, unreachedTasks, stoppedTasks, names).stream()
            .filter(path -> faults.stream().noneMatch(path::isExplainedBy))
            .toList());
  }

  /** Whether this fault says that the node did not take part. */
  static boolean isUnchecked(NetworkFault fault, Peer node) {
    return fault.from().equals(node.name()) && isUnchecked(fault);
  }

  static boolean isUnchecked(NetworkFault fault) {
    return fault.problem().startsWith(UNCHECKED_PREFIX);
  }

  private static long checkNumber(Map<String, PathsOpen> open, String id) {
    return Objects.requireNonNull(open.get(id)).check();
  }

  private List<String> peersToProbe(String id, Set<NodeId> selected) {
    boolean isSelected = selected.contains(new NodeId(id));
    return nodes.keySet().stream()
        .filter(other -> !other.equals(id))
        .filter(other -> isSelected || selected.contains(new NodeId(other)))
        .toList();
  }

  /**
   * Queries all nodes. A node without an answer of the expected type is dropped from the check,
   * because its probes would fail whatever the state of the path.
   */
  private <T extends AgentAnswer> Map<String, T> queryAll(
      Class<T> kind, Function<String, AgentQuestion> question) {
    Map<String, CompletableFuture<Optional<AgentAnswer>>> pending = new LinkedHashMap<>();
    for (String id : nodes.keySet()) {
      pending.put(
          id, agents.ask(new NodeId(id), question.apply(id), STEP_TIMEOUT).toCompletableFuture());
    }
    Map<String, T> answers = new HashMap<>();
    pending.forEach(
        (id, future) -> {
          AgentAnswer answer = future.join().orElse(new Unable("it does not answer"));
          if (kind.isInstance(answer)) {
            answers.put(id, kind.cast(answer));
          } else {
            Peer node = Objects.requireNonNull(nodes.remove(id));
            String reason = answer instanceof Unable unable ? unable.reason() : "wrong answer";
            faults.add(
                new NetworkFault(
                    node.name(), "", UNCHECKED_PREFIX + reason, "see the log of its daemon"));
          }
        });
    return answers;
  }
}
