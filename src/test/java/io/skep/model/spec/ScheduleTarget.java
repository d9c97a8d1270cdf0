package io.skep.model.spec;

import static io.skep.fuzz.Laws.require;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.skep.fuzz.FuzzTarget;
import io.skep.fuzz.Inputs;
import io.skep.model.spec.fault.SpecFault;
import io.skep.testdata.AutomatedServices;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Parses the schedule of a job, and finds its next run. */
public final class ScheduleTarget implements FuzzTarget {
  private static final Instant NOW = Instant.parse("2026-01-31T10:00:00Z");

  @Override
  public List<byte[]> seeds() {
    return Inputs.of("*/5 2 1-3 * MON", "0 30 2,4 L JAN-JUN/2 ?", "0 0 0 ? * 5#2", "@daily");
  }

  @Override
  public List<String> words() {
    return List.of("*", "/", "-", ",", "?", "L", "W", "#", "|", "31", "7", "2", "FEB", "@hourly");
  }

  @Override
  public int rounds() {
    return 500;
  }

  @Override
  public boolean accepts(byte[] input) {
    ServiceSpec job = AutomatedServices.job(new String(input, UTF_8));
    Optional<SpecFault> fault = Schedule.validate(job);
    if (fault.isPresent()) {
      require(fault.get().message().contains("(expected: "), "an error says what was expected");
      return false;
    }
    Optional<Instant> next = Schedule.of(job).flatMap(schedule -> schedule.nextAfter(NOW));
    require(next.filter(NOW::isBefore).isPresent(), "there is a next run, and it is later");
    return true;
  }
}
