package io.skep.api.automation;

import static io.skep.fuzz.Laws.require;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.skep.api.json.DockerMapper;
import io.skep.fuzz.FuzzTarget;
import io.skep.fuzz.Inputs;
import io.skep.model.spec.ServiceSpec;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Parses the schedule of a job, and finds its next run. Both are done by a library. */
public final class ScheduleTarget implements FuzzTarget {
  private static final Instant NOW = Instant.parse("2026-01-31T10:00:00Z");

  @Override
  public List<byte[]> seeds() {
    return Inputs.of("*/5 2 1-3 * MON", "0 30 2,4 L JAN-JUN/2 ?", "0 0 0 ? * 5#2", "@daily");
  }

  @Override
  public List<String> words() {
    return List.of("*", "/", "-", ",", "?", "L", "W", "#", "~", "31", "7", "2", "FEB", "@hourly");
  }

  @Override
  public int rounds() {
    return 500;
  }

  @Override
  public boolean accepts(byte[] input) {
    Map<String, Object> body =
        Map.of(
            "Labels", Map.of(Schedule.LABEL, new String(input, UTF_8)),
            "Mode", Map.of("GlobalJob", Map.of()));
    ServiceSpec job = DockerMapper.read(DockerMapper.tree(body), ServiceSpec.class);
    Optional<Schedule> schedule;
    try {
      schedule = Schedule.of(job);
    } catch (IllegalArgumentException refused) {
      require(refused.getMessage().contains("(expected: "), "an error says what was expected");
      return false;
    }
    schedule.ifPresent(each -> require(each.after(NOW).isAfter(NOW), "the next run is later"));
    return schedule.isPresent();
  }
}
