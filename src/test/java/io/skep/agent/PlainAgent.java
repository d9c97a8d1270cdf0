package io.skep.agent;

import io.skep.agent.engine.Engine;
import io.skep.agent.host.AgentSettings;
import io.skep.agent.host.ContainerNetworks;
import io.skep.agent.transfer.NodeTransfers;
import io.skep.agent.usage.UsageSampler;
import io.skep.agent.usage.UsageSettings;
import io.skep.agent.volume.NodeVolumes;
import io.skep.external.csi.VolumeDrivers;
import io.skep.model.NodeId;
import io.skep.protocol.AgentMessage;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import org.apache.pekko.actor.typed.Behavior;

/** Makes agents without sockets, samples, volume drivers and checks of the host. */
public final class PlainAgent {
  private PlainAgent() {}

  public static Behavior<AgentMessage> create(
      NodeId node,
      AgentSettings settings,
      Engine engine,
      ContainerNetworks networks,
      Path folder,
      InstantSource clock) {
    return Agent.create(
        new AgentParts(
            node,
            settings,
            engine,
            networks,
            null,
            new UsageSampler(UsageSettings.OFF, engine::usage, clock),
            new NodeVolumes(VolumeDrivers.NONE, engine, clock),
            NodeTransfers.none(),
            null,
            List::of,
            folder,
            folder.resolve("migration"),
            clock));
  }
}
