package io.skep.agent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LogReaderTest {
  @Test
  void eachLineHasItsOwnTimeAlsoWithinOneSecond() throws IOException {
    String log =
        """
        2026-01-31T10:00:00.000000001Z a
        2026-01-31T10:00:00.999999999Z b
        2026-01-31T10:00:00.-00000001Z c
        2026-01-31T10:00:01.000000007Z d
        2026-01-31T10:00:02.5Z e
        2026-01-31T10:00:01.000000008Z f
        """;
    List<String> read = new ArrayList<>();
    new LogReader(
            (_, time, data) ->
                read.add(
                    time.toString().substring(17)
                        + " "
                        + new String(data, StandardCharsets.UTF_8).strip()))
        .readRaw(new ByteArrayInputStream(log.getBytes(StandardCharsets.UTF_8)));

    assertThat(read)
        .containsExactly(
            "00.000000001Z a",
            "00.999999999Z b",
            "00.999999999Z 2026-01-31T10:00:00.-00000001Z c",
            "01.000000007Z d",
            "02.500Z e",
            "01.000000008Z f");
  }
}
