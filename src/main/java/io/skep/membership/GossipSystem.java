package io.skep.membership;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import io.skep.model.NodeId;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.remote.artery.tcp.SSLEngineProviderSetup;

/** Creates the actor system for the gossip, restricted to what gossip needs. */
final class GossipSystem {
  /** The name of the actor system, which must be the same on all nodes. */
  static final String NAME = "skep-gossip";

  private static final String ROLE_PREFIX = "node-";

  private GossipSystem() {}

  /** Starts an actor system on exactly this port; throws if it cannot be bound. */
  static ActorSystem<Object> start(
      GossipAddress bind,
      GossipAddress advertise,
      NodeId self,
      GossipSettings settings,
      SSLContext tls,
      MembershipWatcher.Listener listener) {
    ActorSystemSetup setup =
        ActorSystemSetup.create(
            BootstrapSetup.create(config(bind, advertise, self, settings)),
            SSLEngineProviderSetup.create(system -> new GossipTls(tls)));
    return ActorSystem.create(MembershipWatcher.create(listener), NAME, setup);
  }

  /** The cluster role that carries a member's node id. */
  static String role(NodeId node) {
    return ROLE_PREFIX + node;
  }

  /** The node id in a role; empty if the role has none. */
  static String node(String role) {
    return role.startsWith(ROLE_PREFIX) ? role.substring(ROLE_PREFIX.length()) : "";
  }

  /**
   * Pekko's defaults, overridden by skep-gossip.conf. Only the serializers for gossip are
   * registered, so that messages of any other kind cannot be deserialized, whoever sends them.
   */
  static Config config(
      GossipAddress bind, GossipAddress advertise, NodeId self, GossipSettings settings) {
    Map<String, Object> nodeConfig =
        Map.of(
            "pekko.remote.artery.canonical.hostname", advertise.uriHost(),
            "pekko.remote.artery.canonical.port", advertise.port(),
            "pekko.remote.artery.bind.hostname", bind.host(),
            "pekko.remote.artery.bind.port", bind.port(),
            "pekko.cluster.roles", List.of(role(self)),
            "pekko.cluster.failure-detector.heartbeat-interval", settings.heartbeat(),
            "pekko.cluster.failure-detector.acceptable-heartbeat-pause",
                settings.acceptablePause());
    Map<String, Object> intervals =
        Map.of(
            // By default Pekko restarts the streams to a dead node every second.
            "pekko.remote.artery.advanced.outbound-restart-backoff",
            settings.heartbeat(),
            "pekko.remote.artery.advanced.handshake-retry-interval",
            // Rounded up, because Pekko refuses 0 ms.
            settings.heartbeat().plusMillis(1).dividedBy(2),
            "pekko.cluster.gossip-interval",
            settings.heartbeat(),
            "pekko.cluster.leader-actions-interval",
            settings.heartbeat(),
            "pekko.cluster.unreachable-nodes-reaper-interval",
            settings.heartbeat(),
            "pekko.cluster.gossip-time-to-live",
            settings.heartbeat().plusSeconds(2));
    Config pekko =
        ConfigFactory.defaultReference()
            .withoutPath("pekko.actor.serializers")
            .withoutPath("pekko.actor.serialization-bindings");
    return ConfigFactory.parseMap(nodeConfig)
        .withFallback(ConfigFactory.parseMap(intervals))
        .withFallback(
            ConfigFactory.parseResources(
                GossipSystem.class.getClassLoader(),
                "skep-gossip.conf",
                ConfigParseOptions.defaults().setAllowMissing(false)))
        .withFallback(pekko)
        .resolve();
  }
}
