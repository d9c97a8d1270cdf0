package io.skep.agent.usage;

import com.typesafe.config.Config;
import java.time.Duration;

/** The {@code skep.usage} settings: whether, and how often, tasks' resource usage is sampled. */
public record UsageSettings(boolean enabled, Duration interval) {
  public static final UsageSettings OFF = new UsageSettings(false, Duration.ofSeconds(10));

  public UsageSettings {
    if (interval.toSeconds() < 1 || interval.compareTo(Duration.ofMinutes(5)) > 0) {
      throw new IllegalArgumentException(
          "skep.usage.interval: " + interval.toMillis() + " ms (expected: 1 s to 5 min)");
    }
  }

  public static UsageSettings of(Config config) {
    return new UsageSettings(
        config.getBoolean("skep.usage.enabled"), config.getDuration("skep.usage.interval"));
  }
}
