package io.skep.api.automation;

import com.cronutils.model.CronType;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.time.ExecutionTime;
import com.cronutils.parser.CronParser;
import io.skep.model.spec.ServiceSpec;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/** When a job runs again. */
record Schedule(String text, ExecutionTime times, ZoneId zone) {
  static final String LABEL = "io.skep.cron";

  /** Reads the labels; throws {@link IllegalArgumentException} if they are wrong. */
  static Optional<Schedule> of(ServiceSpec spec) {
    return spec.label(LABEL)
        .map(String::strip)
        .map(
            text -> {
              if (!spec.runsToCompletion()) {
                throw new IllegalArgumentException(
                    LABEL + " is for jobs (expected: --mode replicated-job or global-job)");
              }
              try {
                CronType type = text.split("\\s+").length == 5 ? CronType.UNIX : CronType.SPRING53;
                return new Schedule(
                    text,
                    times(type, text),
                    ZoneId.of(spec.label(LABEL + ".timezone").orElse("UTC")));
              } catch (IllegalArgumentException | DateTimeException e) {
                throw new IllegalArgumentException(
                    "%s: %s (expected: such as '30 2 * * *' or @daily): %s"
                        .formatted(LABEL, text, e.getMessage()),
                    e);
              }
            });
  }

  private static ExecutionTime times(CronType type, String text) {
    try {
      return ExecutionTime.forCron(
          new CronParser(CronDefinitionBuilder.instanceDefinitionFor(type)).parse(text));
    } catch (IndexOutOfBoundsException e) {
      // The library does not check that something follows a sign, as in "1-3/" or "5#".
      throw new IllegalArgumentException("a field is incomplete", e);
    }
  }

  /** The first time after this one. */
  Instant after(Instant last) {
    return times
        .nextExecution(last.truncatedTo(ChronoUnit.SECONDS).atZone(zone))
        .map(ZonedDateTime::toInstant)
        .orElse(Instant.MAX);
  }
}
