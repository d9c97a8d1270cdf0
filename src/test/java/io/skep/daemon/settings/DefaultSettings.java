package io.skep.daemon.settings;

import io.skep.agent.host.AgentSettings;
import io.skep.agent.session.LinkSettings;
import io.skep.dispatcher.SessionSettings;
import io.skep.membership.GossipSettings;
import java.time.Duration;

/** The values that {@code reference.conf} must give. */
public final class DefaultSettings {
  private DefaultSettings() {}

  public static AgentSettings agent() {
    return new AgentSettings(
        Duration.ofSeconds(1),
        Duration.ofSeconds(5),
        200,
        Duration.ofSeconds(20),
        Duration.ofSeconds(30),
        Duration.ofSeconds(30),
        Duration.ofMillis(100),
        Duration.ofSeconds(5),
        Duration.ofMinutes(2),
        Duration.ofMinutes(30),
        Duration.ofSeconds(5),
        16,
        256);
  }

  public static LinkSettings link() {
    return new LinkSettings(
        Duration.ofMillis(2_500), Duration.ofMillis(100), Duration.ofSeconds(5));
  }

  public static SessionSettings session() {
    return new SessionSettings(Duration.ofSeconds(1), Duration.ofSeconds(10), 32);
  }

  public static GossipSettings gossip() {
    return new GossipSettings(
        Duration.ofSeconds(10), Duration.ofSeconds(3), Duration.ofMinutes(1), Duration.ofHours(1));
  }
}
