package io.skep.model.json;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Stored events must have the same bytes as with the JDK's formatter. */
final class IsoTimesTest {
  @Test
  void everyInstantIsWrittenAndReadAsByTheJdk() throws IOException {
    JsonMapper json =
        JsonMapper.builder().addModule(new JavaTimeModule()).addModule(IsoTimes.module()).build();
    Random random = new Random(1);
    for (int i = 0; i < 20_000; i++) {
      int unit = (int) Math.pow(10, i % 10);
      Instant time =
          Instant.ofEpochSecond(
              random.nextLong(-100_000_000_000L, 300_000_000_000L),
              random.nextLong(1_000_000_000) / unit * unit);
      String text = json.writeValueAsString(time);
      assertThat(text).isEqualTo("\"" + time + "\"");
      assertThat(json.readValue(text, Instant.class)).isEqualTo(time);
    }
  }

  @Test
  void otherFormsAreLeftToTheJdk() {
    assertThat(IsoTimes.parse("1970-01-01T00:00:00.5Z")).contains(Instant.ofEpochMilli(500));
    assertThat(
            List.of(
                "",
                "Z",
                "2026-02-30T00:00:00Z",
                "2016-12-31T23:59:60Z",
                "2026-01-01T00:00:00+01:00",
                "2026-01-01 00:00:00Z",
                "2026-01-01T00:00:00.0000000001Z"))
        .allSatisfy(text -> assertThat(IsoTimes.parse(text)).isEmpty());
  }
}
