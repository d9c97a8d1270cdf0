package io.skep.audit.retention;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class NextPieceTest {
  private static NextPiece log(long from, long last) {
    return new NextPiece(from, last, 10, from, last);
  }

  @Test
  void aLogAboveItsSizeLosesEnoughToStayBelowForAWhile() {
    assertThat(log(0, 100_000).endBySize(1_000, 1_000)).isZero();
    assertThat(log(0, 100_000).endBySize(1_001, 1_000)).isEqualTo(9_984);
    assertThat(log(256_000, 356_000).endBySize(1_800, 1_000)).isEqualTo(305_920);
  }

  @Test
  void aLongLogGoesInSeveralPiecesAndAShortOneKeepsATile() {
    assertThat(log(0, 10_000_000).endBySize(1_000_000, 1)).isEqualTo(249_856);
    assertThat(log(0, 800).endBySize(1_000_000, 1)).isEqualTo(512);
    assertThat(log(0, 511).endBySize(1_000_000, 1)).isZero();
  }

  @Test
  void aPieceHasTwiceAsManyEventsAsItRepeats() {
    assertThat(new NextPiece(0, 1_000_000, 200_000, 0, 1_000_000).endBySize(11, 10))
        .isEqualTo(400_128);
    assertThat(new NextPiece(0, 300_000, 200_000, 0, 300_000).endBySize(100, 10)).isZero();
  }

  @Test
  void itEndsWhereTheStateIsKnownAndNoSubscriberWaits() {
    assertThat(new NextPiece(0, 900_000, 10, 600_000, 900_000).endBySize(11, 10))
        .isEqualTo(600_064);
    assertThat(new NextPiece(0, 9_000, 10, 0, 700).endBySize(100, 10)).isEqualTo(512);
    assertThat(new NextPiece(0, 9_000, 10, 0, 100).endBySize(100, 10)).isZero();
  }

  @Test
  void oldEventsWaitUntilTheyAreManyOrLate() {
    assertThat(log(0, 9_000).endByAge(5_000, false)).isZero();
    assertThat(log(0, 9_000).endByAge(5_000, true)).isEqualTo(4_864);
    assertThat(log(0, 900_000).endByAge(260_000, false)).isEqualTo(249_856);
  }
}
