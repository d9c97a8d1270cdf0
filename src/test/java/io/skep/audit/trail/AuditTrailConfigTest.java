package io.skep.audit.trail;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The settings under {@code skep.trail}. */
final class AuditTrailConfigTest {
  @Test
  void theTrailIsOffByDefault() {
    assertThat(AuditTrailConfig.of(ConfigFactory.load())).isEmpty();
  }

  @Test
  void everyKeyTakesEffect() {
    AuditTrailConfig unlimited = AuditTrailConfig.of(over("enabled = on")).orElseThrow();
    assertThat(unlimited.ttl()).isEmpty();
    assertThat(unlimited.wideTables()).isTrue();
    assertThat(unlimited.cassandra().keyspace()).isEqualTo("skep_trail");

    AuditTrailConfig trail =
        AuditTrailConfig.of(over("enabled = on, keyspace = audit, ttl = 365d, wide-tables = off"))
            .orElseThrow();
    assertThat(trail.wideTables()).isFalse();
    assertThat(trail.ttl()).contains(Duration.ofDays(365));
    assertThat(trail.cassandra().keyspace()).isEqualTo("audit");
    assertThat(trail.cassandra().contactPoints()).containsExactly("127.0.0.1:9042");
  }

  @Test
  void whatIsOutOfBoundsIsRefusedByName() {
    assertRefused("ttl = 0s", "ttl: PT0S (expected: off, or 1s to 7300d)");
    assertRefused("ttl = 7301d", "expected: off, or 1s to 7300d");
    assertRefused("keyspace = \"k; DROP\"", "keyspace: k; DROP");
  }

  @Test
  void theTablesOfTheProgramAreThoseThatOperatorsCreate() {
    assertThat(Path.of("deploy/cassandra/trail.cql"))
        .hasSameTextualContentAs(Path.of("src/main/resources/io/skep/audit/trail/trail.cql"));
  }

  @Test
  void onlyTheWantedTablesAreCreatedAndAllInTheConfiguredKeyspace() {
    var all = AuditTrailConfig.of(over("enabled = on, keyspace = audit")).orElseThrow();
    assertThat(TrailSchema.statements(all))
        .noneMatch(statement -> statement.contains("skep_trail"))
        .anyMatch(statement -> statement.contains("audit.audit_by_day"));
    var bounded = AuditTrailConfig.of(over("enabled = on, wide-tables = off")).orElseThrow();
    assertThat(TrailSchema.statements(bounded).stream().skip(1))
        .isNotEmpty()
        .allMatch(statement -> statement.contains("skep_trail.audit_log"));
  }

  private static void assertRefused(String line, String words) {
    assertThatThrownBy(() -> AuditTrailConfig.of(over("enabled = on, " + line)))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(words);
  }

  private static Config over(String line) {
    return ConfigFactory.parseString("skep.trail { " + line + " }")
        .withFallback(ConfigFactory.load());
  }
}
