package io.skep.daemon.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.skep.agent.session.LinkSettings;
import io.skep.dispatcher.FailureDetectorSettings;
import io.skep.dispatcher.SessionSettings;
import io.skep.membership.GossipSettings;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MembershipSettingsTest {
  @Test
  void defaultsAreThoseOfTheReference() {
    assertThat(MembershipSettings.read(ConfigFactory.defaultReference().getConfig("skep")))
        .isEqualTo(
            new MembershipSettings(
                DefaultSettings.gossip(),
                FailureDetectorSettings.defaults(),
                DefaultSettings.session(),
                DefaultSettings.link()));
  }

  @ParameterizedTest
  @CsvSource({"silent, 5", "slow-interval, 30", "slow-interval, -1s"})
  void aTimeThatCannotBeMeantIsRefused(String key, String value) {
    Config skep =
        ConfigFactory.parseString("nodes." + key + " = " + value)
            .withFallback(ConfigFactory.defaultReference().getConfig("skep"));
    assertThatThrownBy(() -> MembershipSettings.read(skep))
        .hasMessageContainingAll("skep.nodes." + key, value + " (expected: at least 1000ms");
  }

  @Test
  void everyKeyTakesEffect() {
    assertThat(
            MembershipSettings.read(
                ConfigFactory.parseString(
                    """
                    gossip { heartbeat = 1s, pause = 2s, patience = 3s, forget = 4s }
                    nodes {
                      quiet = 5s, takeover = 6s, flap-window = 7s, hold-first = 8s, hold-most = 9s
                      restart-grace = 16s, silent = 17s, slow-interval = 18s
                    }
                    session {
                      beat = 10s, silence = 11s, admitted = 12
                      manager-silence = 13s, retry-first = 14s, retry-most = 15s
                    }
                    """)))
        .isEqualTo(
            new MembershipSettings(
                new GossipSettings(
                    Duration.ofSeconds(1),
                    Duration.ofSeconds(2),
                    Duration.ofSeconds(3),
                    Duration.ofSeconds(4)),
                new FailureDetectorSettings(
                    Duration.ofSeconds(17),
                    Duration.ofSeconds(18),
                    Duration.ofSeconds(5),
                    Duration.ofSeconds(6),
                    Duration.ofSeconds(7),
                    Duration.ofSeconds(8),
                    Duration.ofSeconds(9),
                    Duration.ofSeconds(16)),
                new SessionSettings(Duration.ofSeconds(10), Duration.ofSeconds(11), 12),
                new LinkSettings(
                    Duration.ofSeconds(13), Duration.ofSeconds(14), Duration.ofSeconds(15))));
  }
}
