package io.skep.automation.load;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.skep.automation.Load;
import io.skep.automation.LoadRequest;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.testbed.JsonServer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Loads are read from engines and from Prometheus, and never guessed. */
final class LoadMeterTest {
  private static final String STATISTICS =
      """
      {"preread":"2026-01-01T00:00:00Z","read":"2026-01-01T00:00:02Z",
       "precpu_stats":{"cpu_usage":{"total_usage":1000000000}},
       "cpu_stats":{"cpu_usage":{"total_usage":%s000000000}},
       "memory_stats":{"usage":10485760,"stats":{"inactive_file":2097152}}}
      """;

  @Test
  void theLoadIsTheMeanOfTheSample() throws Exception {
    LoadMeter meter = new LoadMeter(task -> STATISTICS.formatted(task.value()).getBytes(UTF_8), "");
    assertThat(meter.measure(question("", new TaskId("2"), new TaskId("4"))))
        .isEqualTo(new Load(100, 8, 0));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "<html>",
        "{\"message\":\"no such container\"}",
        "{\"precpu_stats\":{\"cpu_usage\":{\"total_usage\":1}},\"cpu_stats\":{\"cpu_usage\":{\"total_usage\":2}}}"
      })
  void oneTaskWithoutStatisticsFailsTheMeasurement(String answer) {
    LoadMeter meter =
        new LoadMeter(
            task -> (task.value().equals("2") ? STATISTICS.formatted(2) : answer).getBytes(UTF_8),
            "");
    assertThatIOException()
        .isThrownBy(() -> meter.measure(question("", new TaskId("2"), new TaskId("4"))))
        .withMessageStartingWith("no statistics of a task: its engine");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          {'data':{'result':[{'value':[0,'7.5']}]}}                 |
          {'data':{'result':[0,'7.5']}}                             |
          {'data':{'result':[]}}                                    | 0 series (expected: one number)
          {'data':{'result':[{'value':[0,'1']},{'value':[0,'2']}]}} | 2 series (expected: one number)
          {'data':{'result':[{'value':[0,'NaN']}]}}                 | NaN (expected: one number)
          {'error':'parse error'}                                   | parse error
          <html>                                                    | status 200 without JSON
          """)
  void aQueryMustYieldOneNumber(String answer, String error) throws Exception {
    try (JsonServer prometheus = new JsonServer()) {
      prometheus.answer("/api/v1/query", answer);
      LoadMeter meter = new LoadMeter(task -> new byte[0], prometheus.url() + "/");
      if (error == null) {
        assertThat(meter.measure(question("sum(a{b=\"c\"})"))).isEqualTo(new Load(0, 0, 7.5));
      } else {
        assertThatIOException()
            .isThrownBy(() -> meter.measure(question("a")))
            .withMessage("Prometheus has no answer to a: " + error);
      }
    }
  }

  private static LoadRequest question(String query, TaskId... sample) {
    return new LoadRequest(1, new ServiceId("web"), 1, 2, List.of(sample), query);
  }
}
