package io.skep.cli.hosts;

import io.skep.cli.client.CommandFailed;
import io.skep.model.display.PlainText;
import io.skep.model.spec.GoDuration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The options of the commands that take nodes out of service one at a time. */
public final class MaintenanceOptions {
  private static final Duration MAX_TIMEOUT = Duration.ofDays(1);

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      description = "how long to wait for each of a drain, a host and the services (default: 10m)")
  private String timeout = "10m";

  @Option(
      names = "--ignore",
      paramLabel = "SERVICE",
      description = "do not wait until this service is back; may be repeated")
  private List<String> ignored = new ArrayList<>();

  Duration timeout() {
    return GoDuration.parse(timeout)
        .filter(time -> time.isPositive() && time.compareTo(MAX_TIMEOUT) <= 0)
        .orElseThrow(
            () ->
                new CommandFailed(
                    "--timeout: "
                        + PlainText.quoted(timeout)
                        + " (expected: a duration such as 90s or 20m, up to 24h)"));
  }

  List<String> ignored() {
    return ignored;
  }
}
