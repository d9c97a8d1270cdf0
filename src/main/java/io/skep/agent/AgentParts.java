package io.skep.agent;

import io.skep.agent.container.TaskSockets;
import io.skep.agent.data.ExpectedVolumeStore;
import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineCalls;
import io.skep.agent.host.AgentSettings;
import io.skep.agent.host.ApiSockets;
import io.skep.agent.host.ContainerNetworks;
import io.skep.agent.host.HostCheck;
import io.skep.agent.host.TmpfsDirectory;
import io.skep.agent.move.VolumeMoves;
import io.skep.agent.store.TaskStore;
import io.skep.agent.task.TaskSteps;
import io.skep.agent.transfer.NodeTransfers;
import io.skep.agent.usage.UsageSampler;
import io.skep.agent.volume.NodeVolumes;
import io.skep.model.NodeId;
import java.nio.file.Path;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/**
 * The parts of the Skep daemon with which a node's {@link Agent} runs its tasks. Transfers copy
 * images and volumes between nodes; expected volumes are those that this node should have.
 *
 * @param networks is not closed by the agent
 * @param apiSockets serves the API to tasks; null if the Docker Engine cannot mount files of this
 *     host
 * @param volumeMoves null if no local volume can be moved to or from this node
 * @param storeDir where the agent stores its tasks, used by nothing else; created if missing
 * @param migrationDir where {@code skep migrate} keeps its data for a rollback to Docker Swarm
 */
public record AgentParts(
    NodeId node,
    AgentSettings settings,
    Engine engine,
    ContainerNetworks networks,
    @Nullable ApiSockets apiSockets,
    UsageSampler usageSampler,
    NodeVolumes volumes,
    NodeTransfers transfers,
    @Nullable VolumeMoves volumeMoves,
    HostCheck hostCheck,
    Path storeDir,
    Path migrationDir,
    InstantSource clock) {
  TaskSteps taskSteps(EngineCalls calls, TaskStore store) {
    return new TaskSteps(
        node,
        engine,
        networks,
        clock,
        calls,
        store,
        TmpfsDirectory.find(node.value()),
        new TaskSockets(TmpfsDirectory.find(node.value() + ".sockets"), apiSockets),
        volumes,
        volumeMoves == null
            ? new ExpectedVolumeStore(engine, storeDir)
            : volumeMoves.expectedVolumes(),
        settings);
  }
}
