package io.skep.diagnosis.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SwarmChecksTest {
  @ParameterizedTest
  @CsvSource({"1,1,ok", "2,2,warning", "3,3,ok", "3,2,error", "5,4,error"})
  void judgesTheQuorum(int all, int reachable, String status) {
    assertThat(SwarmChecks.quorum(all, reachable).status()).isEqualTo(status);
  }
}
