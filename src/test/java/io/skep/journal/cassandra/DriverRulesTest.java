package io.skep.journal.cassandra;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.DefaultConsistencyLevel;
import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.cql.DefaultBatchType;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.session.Request;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The decisions that the driver leaves to Skep. */
final class DriverRulesTest {
  @Test
  void furtherNodesAreAskedAtGrowingIntervals() {
    assertThat(delays(BatchStatement.newInstance(DefaultBatchType.UNLOGGED)))
        .containsExactly(100L, 200L, 400L, SpeculativeRequestPolicy.NEVER);
    var read = SimpleStatement.newInstance("SELECT * FROM t");
    assertThat(delays(read)).startsWith(100L);
    assertThat(delays(read.setConsistencyLevel(DefaultConsistencyLevel.SERIAL))).startsWith(500L);
  }

  @Test
  void aTableIsCreatedByOneNodeOnly() {
    assertThat(delays(SimpleStatement.newInstance("CREATE TABLE IF NOT EXISTS t")))
        .containsOnly(SpeculativeRequestPolicy.NEVER);
  }

  /** Certificates that held only addresses failed wherever reverse DNS had a name for a node. */
  @Test
  void aCertificateMustHaveTheConfiguredNameOrElseTheAddress() throws UnknownHostException {
    var listed = InetAddress.getByAddress("reverse-1.example", new byte[] {10, 0, 0, 1});
    var found = InetAddress.getByAddress("reverse-2.example", new byte[] {10, 0, 0, 2});
    assertThat(host(new InetSocketAddress(found, 9042), listed)).isEqualTo("10.0.0.2");
    assertThat(host(new InetSocketAddress(listed, 9042), listed)).isEqualTo("db.example");
    assertThat(host(InetSocketAddress.createUnresolved("db.example", 9042), listed))
        .isEqualTo("db.example");
  }

  private static String host(InetSocketAddress node, InetAddress ofContactPoint) {
    return NodeTls.expectedHost(node, List.of("db.example:9042"), name -> List.of(ofContactPoint));
  }

  private static List<Long> delays(Request request) {
    return IntStream.rangeClosed(1, 4)
        .mapToObj(
            running ->
                SpeculativeRequestPolicy.delayMillis(request, running, Duration.ofSeconds(2)))
        .toList();
  }
}
