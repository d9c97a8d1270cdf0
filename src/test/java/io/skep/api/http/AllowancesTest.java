package io.skep.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.model.Principal;
import io.skep.model.limit.Exceeded;
import io.skep.model.limit.Limit;
import io.skep.model.limit.Limits;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** What clients use is counted for each and for all, and given back. */
final class AllowancesTest {
  private static final int MEBIBYTE = 1 << 20;
  private static final Principal ONE = Principal.tcp("10.0.0.1");
  private static final Principal OTHER = Principal.tcp("10.0.0.2");

  private final AtomicLong nanos = new AtomicLong();
  private final Allowances all =
      new Allowances(
          Limits.DEFAULT
              .with(Limit.CONNECTIONS, 3)
              .with(Limit.CLIENT_CONNECTIONS, 2)
              .with(Limit.CLIENT_WRITES, 1)
              .with(Limit.REQUEST_MEMORY, 8 * MEBIBYTE),
          nanos::get);

  private Optional<Limit> connect(Principal client, boolean local) {
    return all.connect(client, local).excess().map(Exceeded::limit);
  }

  @Test
  void connectionsAreCountedForEachClientAndRemoteOnesLockNoLocalOnesOut() {
    Allowances.Connection first = all.connect(ONE, false);
    assertThat(connect(ONE, false)).isEmpty();
    first.close();
    assertThat(connect(ONE, false)).isEmpty();
    assertThat(connect(OTHER, false)).isEmpty();
    assertThat(connect(OTHER, false)).contains(Limit.CONNECTIONS);
    assertThat(connect(ONE, false)).contains(Limit.CLIENT_CONNECTIONS);
    assertThat(connect(Principal.user("root", 0), true)).isEmpty();
  }

  @Test
  void writesAreCountedForASecondOverAllConnections() {
    try (Allowances.Connection first = all.connect(ONE, false)) {
      first.write();
    }
    Allowances.Connection second = all.connect(ONE, false);
    assertThatThrownBy(second::write).hasMessageContaining("skep.limits.client-writes");
    all.connect(OTHER, false).write();
    nanos.addAndGet(Duration.ofSeconds(1).toNanos());
    second.write();
  }

  @Test
  void oneClientGetsHalfOfTheMemoryAndSmallRequestsAlwaysPass() {
    Allowances.Connection one = all.connect(ONE, false);
    Allowances.Use held = one.request();
    held.take(3 * MEBIBYTE);
    assertThatThrownBy(() -> one.request().take(2 * MEBIBYTE))
        .hasMessageContaining("skep.limits.request-memory");
    try (Allowances.Use other = all.connect(OTHER, false).request()) {
      other.take(3 * MEBIBYTE);
    }

    held.close();

    one.request().take(100 * MEBIBYTE); // It is alone.
    assertThatThrownBy(() -> all.connect(OTHER, false).request().take(MEBIBYTE))
        .isInstanceOf(ApiException.class);
    one.request().take(60_000);
  }
}
