package io.skep.agent.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The owners of files under userns-remap. */
final class IdMapTest {
  private static final List<String> LINES =
      List.of("# ranges", "bob:100000:65536", "remap:500000:1000", "", "remap:200000:2000");

  @ParameterizedTest
  @CsvSource({
    "100000, 33, 100033",
    "500000, 999, 500999",
    "500000, 1000, 200000",
    "200000, 2001, 500001",
    "700000, 5, 700005"
  })
  void idsFillTheRangesThatBeginWithRoot(long root, int id, int onHost) {
    assertThat(IdMap.of(root, LINES).toHostId(id)).isEqualTo(onHost);
  }

  @Test
  void anIdBeyondTheRangesIsRefused() {
    assertThatThrownBy(() -> IdMap.of(500000, LINES).toHostId(3000))
        .hasMessageContaining("3000 (expected: < 3000");
  }
}
