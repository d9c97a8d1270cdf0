package io.skep.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class TrendTest {
  private static boolean grows(LongUnaryOperator sample) {
    return new Trend("heap", 4, LongStream.range(0, 60).map(sample).boxed().toList())
        .keepsGrowing();
  }

  @Test
  void aLeakIsToldFromAFillingCacheAndFromASawtooth() {
    assertThat(grows(time -> 60 + time)).isTrue();

    assertThat(grows(time -> 60 + 3 * time + 5 * (time % 7))).isTrue();
    assertThat(grows(time -> 60 + 10 * Math.min(time, 25))).isFalse();
    assertThat(grows(time -> 60 + 30 * (time % 7))).isFalse();
  }
}
