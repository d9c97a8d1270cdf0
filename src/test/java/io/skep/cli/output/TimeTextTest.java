package io.skep.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.time.ZoneOffset;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class TimeTextTest {
  private static String local(String sentence) {
    return TimeText.localizeTimes(
        sentence, Instant.parse("2027-01-04T02:00:00Z"), ZoneOffset.ofHours(1));
  }

  @ParameterizedTest
  @CsvSource({
    "starts elsewhere without it at 2027-01-04T02:02:32Z, starts elsewhere without it at 03:02:32",
    "waits until 2027-01-04T23:30:00.5Z at most, waits until 2027-01-05 00:30:00 at most"
  })
  void timesInSentencesAreLocal(String sentence, String shown) {
    assertThat(local(sentence)).isEqualTo(shown);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "run skep at 2027-01-04T02:02:32Z docker service ls",
        "run skep log --since 2027-01-04T02:02:32Z",
        "env BUILT 2027-01-03T00:00:00Z -> 2027-01-04T00:00:00Z"
      })
  void argumentsAndValuesStay(String sentence) {
    assertThat(local(sentence)).isEqualTo(sentence);
  }
}
