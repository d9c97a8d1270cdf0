package io.skep.ca;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SwarmIdentityTest {
  private static final String ID = "wp6sr2bfc1qag29kauzuqsovm";
  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

  private final SwarmIdentity own = SwarmIdentity.create(ID, NOW, new SecureRandom());
  private final SwarmIdentity other = SwarmIdentity.create(ID, NOW, new SecureRandom());

  @Test
  void onlyPartsThatBelongTogetherMakeAnIdentity() {
    String root = own.rootCertificate();
    String key = own.rootKey();
    String worker = own.workerToken();
    String manager = own.managerToken();
    assertThat(own.validationError(NOW)).isEmpty();
    assertThat(
            List.of(
                new SwarmIdentity("../" + ID.substring(3), root, key, worker, manager),
                new SwarmIdentity(ID, "junk", key, worker, manager),
                new SwarmIdentity(ID, root, "junk", worker, manager),
                new SwarmIdentity(ID, root, other.rootKey(), worker, manager),
                new SwarmIdentity(ID, root, key, other.workerToken(), manager),
                new SwarmIdentity(ID, root, key, worker, worker),
                new SwarmIdentity(ID, root, key, worker, worker + " "),
                new SwarmIdentity(ID, root, key, worker, null)))
        .allSatisfy(
            it -> assertThat(it.validationError(NOW).orElseThrow()).doesNotContain(worker, key));
  }
}
