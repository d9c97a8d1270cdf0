package io.skep.daemon.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.skep.agent.session.LinkSettings;
import io.skep.dispatcher.FailureDetectorSettings;
import io.skep.dispatcher.SessionSettings;
import io.skep.membership.GossipSettings;
import java.time.Duration;

/**
 * Settings for failure detection and for the sessions between agents ({@code link}) and managers
 * ({@code session}). Each key is documented in {@code reference.conf}.
 */
public record MembershipSettings(
    GossipSettings gossip,
    FailureDetectorSettings failureDetector,
    SessionSettings session,
    LinkSettings link) {
  public static MembershipSettings read(Config skep) {
    Config gossip = skep.getConfig("gossip");
    Config nodes = skep.getConfig("nodes");
    Config session = skep.getConfig("session");
    return new MembershipSettings(
        new GossipSettings(
            gossip.getDuration("heartbeat"),
            gossip.getDuration("pause"),
            gossip.getDuration("patience"), // how long the seed node may be unreachable
            gossip.getDuration("forget")), // when an unreachable node is removed
        new FailureDetectorSettings(
            zeroOrAtLeast(nodes, "silent", Duration.ofSeconds(1)), // until its tasks get no traffic
            // limits the rate of marking nodes down
            zeroOrAtLeast(nodes, "slow-interval", Duration.ofSeconds(1)),
            // How long a node that gossip cannot reach may be silent before it is down.
            nodes.getString("quiet").equals("off") ? null : nodes.getDuration("quiet"),
            nodes.getDuration("takeover"), // like "quiet", after a change of leader
            nodes.getDuration("flap-window"),
            nodes.getDuration("hold-first"), // how long a flapping node must stay up to be ready
            nodes.getDuration("hold-most"), // the maximum of that time
            nodes.getDuration("restart-grace")), // how long tasks stay without a daemon
        new SessionSettings(
            session.getDuration("beat"),
            session.getDuration("silence"),
            session.getInt("admitted")), // how many agents may register at a time
        new LinkSettings(
            session.getDuration("manager-silence"),
            session.getDuration("retry-first"),
            session.getDuration("retry-most"))); // the maximum reconnect delay
  }

  /** Refuses tiny durations, which are probably seconds written without a unit. */
  private static Duration zeroOrAtLeast(Config nodes, String key, Duration min) {
    Duration value = nodes.getDuration(key);
    if (!value.isZero() && value.compareTo(min) < 0) {
      throw new ConfigException.BadValue(
          nodes.getValue(key).origin(),
          "skep.nodes." + key,
          "%s (expected: at least %dms, with a unit, such as 5s)"
              .formatted(nodes.getString(key), min.toMillis()));
    }
    return value;
  }
}
