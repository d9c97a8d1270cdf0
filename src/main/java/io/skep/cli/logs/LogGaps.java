package io.skep.cli.logs;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.client.ServiceNames.SelectedService;
import java.io.PrintWriter;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * While logs are followed, warns about parts that cannot be read, because a service's log stream
 * reports no error for an unreachable node and resumes when it is back. Not thread-safe.
 */
final class LogGaps {
  private final ApiClient client;
  private final List<SelectedService> services;
  private final PrintWriter err;
  private Set<String> reported = Set.of();

  LogGaps(ApiClient client, List<SelectedService> services, PrintWriter err) {
    this.client = client;
    this.services = services;
    this.err = err;
  }

  /** Formats the warning for an incomplete log, without the daemon's RPC error prefix. */
  static String warning(String service, String reason) {
    return "warning: the log of %s is not complete: %s"
        .formatted(service, reason.replaceFirst("^rpc error: .*? for the following reasons: ", ""));
  }

  /** Prints the warnings that are new since the last call. */
  void report() {
    Set<String> current = new HashSet<>();
    for (SelectedService service : services) {
      for (JsonNode gap : fetchGaps(service)) {
        String warning = warning(service.name(), gap.path("reason").asText());
        if (current.add(warning) && !reported.contains(warning)) {
          err.println(warning);
        }
      }
    }
    reported = current;
  }

  /** Empty if the request fails, because the log stream then reports the failure itself. */
  private List<JsonNode> fetchGaps(SelectedService service) {
    try {
      return client
          .get("/skep/v1/services/" + service.id() + "/lines?limit=1")
          .path("missing")
          .valueStream()
          .toList();
    } catch (CommandFailed _) {
      return List.of();
    }
  }
}
