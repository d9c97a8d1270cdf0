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
final class ClientQuotasTest {
  private static final int MEBIBYTE = 1 << 20;
  private static final Principal ONE = Principal.tcp("10.0.0.1");
  private static final Principal OTHER = Principal.tcp("10.0.0.2");

  private final AtomicLong nanos = new AtomicLong();
  private final ClientQuotas all =
      new ClientQuotas(
          Limits.DEFAULT
              .with(Limit.CONNECTIONS, 3)
              .with(Limit.CLIENT_CONNECTIONS, 2)
              .with(Limit.CLIENT_WRITES, 1)
              .with(Limit.REQUEST_MEMORY, 8 * MEBIBYTE),
          nanos::get);

  private Optional<Limit> connect(Principal client, boolean local) {
    return all.connect(client, local).exceededLimit().map(Exceeded::limit);
  }

  @Test
  void connectionsAreCountedForEachClientAndRemoteOnesLockNoLocalOnesOut() {
    ClientQuotas.Connection first = all.connect(ONE, false);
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
    try (ClientQuotas.Connection first = all.connect(ONE, false)) {
      first.countWrite();
    }
    ClientQuotas.Connection second = all.connect(ONE, false);
    assertThatThrownBy(second::countWrite).hasMessageContaining("skep.limits.client-writes");
    all.connect(OTHER, false).countWrite();
    nanos.addAndGet(Duration.ofSeconds(1).toNanos());
    second.countWrite();
  }

  @Test
  void oneClientGetsHalfOfTheMemoryAndSmallRequestsAlwaysPass() {
    ClientQuotas.Connection one = all.connect(ONE, false);
    ClientQuotas.Reservation held = one.openRequest();
    held.reserve(3 * MEBIBYTE);
    assertThatThrownBy(() -> one.openRequest().reserve(2 * MEBIBYTE))
        .hasMessageContaining("skep.limits.request-memory");
    try (ClientQuotas.Reservation other = all.connect(OTHER, false).openRequest()) {
      other.reserve(3 * MEBIBYTE);
    }

    held.close();

    one.openRequest().reserve(100 * MEBIBYTE); // It is alone.
    assertThatThrownBy(() -> all.connect(OTHER, false).openRequest().reserve(MEBIBYTE))
        .isInstanceOf(ApiException.class);
    one.openRequest().reserve(60_000);
  }
}
