package io.skep.api.swarm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.LocalNodeState;
import io.skep.api.gate.LocalNodeStatus;
import io.skep.api.gate.ManagerGate;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiVersion;
import io.skep.api.http.Json;
import io.skep.api.system.SwarmInfo;
import io.skep.entity.cluster.Cluster;
import io.skep.model.ClusterId;
import io.skep.model.Failures;
import io.skep.model.NodeId;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/** The swarm's part of {@code docker info} and of the ping response. */
public final class SwarmInfoSection implements SwarmInfo {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  /** With two managers, the loss of either one stops the swarm. */
  private static final String TWO_MANAGERS =
      """
      WARNING: Running Swarm in a two-manager configuration. This configuration provides
               no fault tolerance, and poses a high risk to lose control over the cluster.
               Refer to https://docs.docker.com/engine/swarm/admin_guide/ to configure the
               Swarm for fault-tolerance.\
      """;

  /** The value that Docker shows if the swarm's state is not available. */
  private static final JsonNode UNKNOWN_CLUSTER =
      parse(
          """
          {"ID":"","Version":{},"CreatedAt":"0001-01-01T00:00:00Z",
           "UpdatedAt":"0001-01-01T00:00:00Z",
           "Spec":{"Labels":null,"Orchestration":{},"Raft":{"ElectionTick":0,"HeartbeatTick":0},
                   "Dispatcher":{},"CAConfig":{},"TaskDefaults":{},
                   "EncryptionConfig":{"AutoLockManagers":false}},
           "TLSInfo":{},"RootRotationInProgress":false,"DefaultAddrPool":null,"SubnetSize":0,
           "DataPathPort":0}
          """
              .getBytes(StandardCharsets.UTF_8));

  private static final String WARNING = "WARNING: ";

  private final SwarmLifecycle lifecycle;
  private final Supplier<List<String>> problems;

  /** The supplier returns this node's problems, which are shown as warnings; it must not block. */
  public SwarmInfoSection(SwarmLifecycle lifecycle, Supplier<List<String>> problems) {
    this.lifecycle = lifecycle;
    this.problems = problems;
  }

  @Override
  public Optional<ClusterId> swarmId() {
    return lifecycle
        .activeSwarm()
        .map(swarm -> swarm.view().current().cluster())
        .map(cluster -> cluster.value().id());
  }

  @Override
  public int defaultsVersion() {
    return lifecycle.defaultsVersion(); // identifies the release whose defaults the swarm uses
  }

  @Override
  public CompletionStage<?> whenStateKnown() {
    return lifecycle.membershipKnown();
  }

  @Override
  public LocalNodeState state() {
    return lifecycle.state();
  }

  @Override
  public boolean controlAvailable() {
    return lifecycle.activeSwarm().isPresent();
  }

  @Override
  public CompletionStage<JsonNode> infoSection(ApiVersion version) {
    if (lifecycle.state() == LocalNodeState.INACTIVE) {
      return CompletableFuture.completedFuture(SwarmInfo.inactive());
    }
    return lifecycle
        .activeSwarm()
        .map(swarm -> managerSection(swarm, version))
        .orElseGet(() -> CompletableFuture.completedFuture(addWarnings(localStatus())));
  }

  /** Adds the warnings, except one that is already shown as the error. */
  private ObjectNode addWarnings(ObjectNode section) {
    String error = section.path("Error").asText();
    for (String problem : problems.get()) {
      if (!problem.equals(error)) {
        section.withArray("Warnings").add(WARNING + problem);
      }
    }
    return section;
  }

  /** A manager's section. If the swarm's current state is unavailable, its error says why. */
  private CompletionStage<JsonNode> managerSection(ActiveSwarm swarm, ApiVersion version) {
    return swarm
        .leader()
        .upToDate()
        .handle(
            (synced, failure) ->
                // Retries if the node left, was demoted or reopened its swarm meanwhile.
                failure != null && ManagerGate.isSuperseded(lifecycle, swarm)
                    ? infoSection(version)
                    : CompletableFuture.completedStage(managerSection(swarm, failure)))
        .thenCompose(section -> section);
  }

  private JsonNode managerSection(ActiveSwarm swarm, @Nullable Throwable failure) {
    ObjectNode section = localStatus();
    if (failure == null) {
      addClusterFields(section, swarm.view().current());
    } else {
      // Prefer this node's own error, which is usually the cause.
      String localError = lifecycle.localStatus().error();
      section
          .put("Error", localError.isEmpty() ? messageOf(failure) : localError)
          .set("Cluster", UNKNOWN_CLUSTER.deepCopy());
    }
    return addWarnings(section);
  }

  private static String messageOf(Throwable failure) {
    Throwable cause = Failures.unwrap(failure);
    return cause instanceof ApiException apiError ? apiError.message() : String.valueOf(cause);
  }

  private ObjectNode localStatus() {
    LocalNodeStatus localNodeStatus = lifecycle.localStatus();
    ObjectNode section = JSON.objectNode();
    section
        .put("NodeID", localNodeStatus.node().map(NodeId::value).orElse(""))
        .put("NodeAddr", localNodeStatus.address())
        .put("LocalNodeState", lifecycle.state().apiName())
        .put("ControlAvailable", controlAvailable())
        .put("Error", localNodeStatus.error());
    if (localNodeStatus.managers().isEmpty()) {
      section.putNull("RemoteManagers");
      return section;
    }
    var remote = section.putArray("RemoteManagers");
    for (LocalNodeStatus.Manager manager : localNodeStatus.managers()) {
      remote.addObject().put("NodeID", manager.node()).put("Addr", manager.address());
    }
    return section;
  }

  private static void addClusterFields(ObjectNode section, SwarmView view) {
    long managers =
        view.nodes().values().stream().filter(node -> node.value().managerStatus() != null).count();
    section.put("Nodes", view.nodes().size()).put("Managers", managers);
    if (managers == 2) {
      section.putArray("Warnings").add(TWO_MANAGERS);
    }
    Versioned<Cluster> cluster = view.cluster();
    if (cluster != null) {
      section.set("Cluster", parse(SwarmJson.render(cluster)));
    }
  }

  private static JsonNode parse(byte[] json) {
    try {
      return Json.tree(ByteString.fromArrayUnsafe(json));
    } catch (IOException impossible) {
      throw new UncheckedIOException("cannot parse the swarm's own JSON", impossible);
    }
  }
}
