package io.skep.cli.audit;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * {@code skep retention}: shows how far back the event log is complete. In the response, {@code
 * index} and {@code time} say from where it is (0 if from its start), {@code archived} is the last
 * archived event's index, and {@code removed} counts the events whose content was erased.
 */
@Command(
    name = "retention",
    description = {
      "Show how far back the history is complete.",
      "The managers' settings under skep.retention decide how long it is kept."
    })
public final class RetentionCommand implements Callable<Integer> {
  @Mixin private final ApiClientOptions apiClientOptions = new ApiClientOptions();

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() {
    try (ApiClient apiClient = apiClientOptions.connect()) {
      JsonNode retention = apiClient.get("/skep/v1/retention");
      PrintWriter out = spec.commandLine().getOut();
      if (apiClientOptions.json) {
        out.println(retention.toPrettyString());
      } else if (retention.path("index").asLong() == 0) {
        out.println("The history is complete.");
      } else {
        out.printf(
            "The history is complete from event %d of %s on.%n",
            retention.path("index").asLong(), retention.path("time").asText());
        long archived = retention.path("archived").asLong();
        if (archived > 0) {
          out.printf("Events 1 to %d are in the archive.%n", archived);
        }
        if (archived == 0 || retention.path("removed").asLong() > 0) {
          out.printf(
              "%d earlier events have lost their content.%n", retention.path("removed").asLong());
        }
      }
      out.flush();
      return 0;
    }
  }
}
