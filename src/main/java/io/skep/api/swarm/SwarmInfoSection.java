package io.skep.api.swarm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.Gate;
import io.skep.api.gate.LocalNodeState;
import io.skep.api.gate.LocalNodeStatus;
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
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  /** With two managers, the loss of either one stops the swarm. */
  private static final String TWO_MANAGERS =
      """
      WARNING: Running Swarm in a two-manager configuration. This configuration provides
               no fault tolerance, and poses a high risk to lose control over the cluster.
               Refer to https://docs.docker.com/engine/swarm/admin_guide/ to configure the
               Swarm for fault-tolerance.\
      """;

  /** The value that Docker shows if the swarm's state is not available. */
  private static final JsonNode UNKNOWN =
      tree(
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
  private final Supplier<List<String>> troubles;

  /** The supplier returns this node's problems, which are shown as warnings; it must not block. */
  public SwarmInfoSection(SwarmLifecycle lifecycle, Supplier<List<String>> troubles) {
    this.lifecycle = lifecycle;
    this.troubles = troubles;
  }

  @Override
  public Optional<ClusterId> swarmId() {
    return lifecycle
        .manager()
        .map(swarm -> swarm.view().current().cluster())
        .map(cluster -> cluster.value().id());
  }

  @Override
  public int defaults() {
    return lifecycle.defaults();
  }

  @Override
  public CompletionStage<?> settled() {
    return lifecycle.settled();
  }

  @Override
  public LocalNodeState state() {
    return lifecycle.state();
  }

  @Override
  public boolean controlAvailable() {
    return lifecycle.manager().isPresent();
  }

  @Override
  public CompletionStage<JsonNode> block(ApiVersion version) {
    if (lifecycle.state() == LocalNodeState.INACTIVE) {
      return CompletableFuture.completedFuture(SwarmInfo.inactive());
    }
    return lifecycle
        .manager()
        .map(swarm -> managed(swarm, version))
        .orElseGet(() -> CompletableFuture.completedFuture(warned(localStatus())));
  }

  /** Adds the warnings, except one that is already shown as the error. */
  private ObjectNode warned(ObjectNode block) {
    String error = block.path("Error").asText();
    for (String trouble : troubles.get()) {
      if (!trouble.equals(error)) {
        block.withArray("Warnings").add(WARNING + trouble);
      }
    }
    return block;
  }

  /** A manager's section. If the swarm's current state is unavailable, its error says why. */
  private CompletionStage<JsonNode> managed(ActiveSwarm swarm, ApiVersion version) {
    return swarm
        .leader()
        .upToDate()
        .handle(
            (there, refusal) ->
                refusal != null && Gate.isOver(lifecycle, swarm)
                    ? block(version)
                    : CompletableFuture.completedStage(managed(swarm, refusal)))
        .thenCompose(block -> block);
  }

  private JsonNode managed(ActiveSwarm swarm, @Nullable Throwable refusal) {
    ObjectNode block = localStatus();
    if (refusal == null) {
      fill(block, swarm.view().current());
    } else {
      // Prefer this node's own error, which is usually the cause.
      String own = lifecycle.localStatus().error();
      block.put("Error", own.isEmpty() ? words(refusal) : own).set("Cluster", UNKNOWN.deepCopy());
    }
    return warned(block);
  }

  private static String words(Throwable refusal) {
    Throwable why = Failures.unwrap(refusal);
    return why instanceof ApiException words ? words.words() : String.valueOf(why);
  }

  private ObjectNode localStatus() {
    LocalNodeStatus localNodeStatus = lifecycle.localStatus();
    ObjectNode block = NODES.objectNode();
    block
        .put("NodeID", localNodeStatus.node().map(NodeId::value).orElse(""))
        .put("NodeAddr", localNodeStatus.address())
        .put("LocalNodeState", lifecycle.state().text())
        .put("ControlAvailable", controlAvailable())
        .put("Error", localNodeStatus.error());
    if (localNodeStatus.managers().isEmpty()) {
      block.putNull("RemoteManagers");
      return block;
    }
    var remote = block.putArray("RemoteManagers");
    for (LocalNodeStatus.Manager manager : localNodeStatus.managers()) {
      remote.addObject().put("NodeID", manager.node()).put("Addr", manager.address());
    }
    return block;
  }

  private static void fill(ObjectNode block, SwarmView view) {
    long managers =
        view.nodes().values().stream().filter(node -> node.value().managerStatus() != null).count();
    block.put("Nodes", view.nodes().size()).put("Managers", managers);
    if (managers == 2) {
      block.putArray("Warnings").add(TWO_MANAGERS);
    }
    Versioned<Cluster> cluster = view.cluster();
    if (cluster != null) {
      block.set("Cluster", tree(SwarmJson.render(cluster)));
    }
  }

  private static JsonNode tree(byte[] json) {
    try {
      return Json.tree(ByteString.fromArrayUnsafe(json));
    } catch (IOException impossible) {
      throw new UncheckedIOException("what was just written does not read back", impossible);
    }
  }
}
