package io.skep.cli.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.output.TaskLines;
import io.skep.cli.output.TimeText;
import io.skep.model.UrlText;
import io.skep.model.display.PlainText;
import io.skep.model.display.Sizes;
import io.skep.model.json.PlainJson;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/** Polls a deployment until it ends, also through a failover, and prints each step. */
final class DeploymentWatch {
  static final String PATH = "/skep/v1/deployments";

  private static final String NO_LEADER = "does not have a leader";
  private static final int EXIT_ROLLED_BACK = 3;
  private static final int EXIT_FAILED = 4;
  private static final int EXIT_UNKNOWN = 5;
  private static final int OUTPUT_LINES = 40;
  private static final Duration MIN_POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration MAX_POLL_INTERVAL = Duration.ofMillis(500);

  /** The poll interval is the elapsed time divided by this, within the two bounds above. */
  private static final int POLL_INTERVAL_DIVISOR = 100;

  private static final Duration RETRY_TIMEOUT = Duration.ofMinutes(2);

  private final ApiClient client;
  private final PrintWriter out;
  private final Map<String, String> lastLines = new HashMap<>();

  DeploymentWatch(ApiClient client, PrintWriter out) {
    this.client = client;
    this.out = out;
  }

  static int exitCode(JsonNode deployment) {
    return switch (deployment.path("state").asText()) {
      case "succeeded" -> 0;
      case "rolled_back" -> EXIT_ROLLED_BACK;
      case "failed" -> EXIT_FAILED;
      default -> EXIT_UNKNOWN;
    };
  }

  /** Returns the deployment once it has ended; its state is {@code unknown} if contact is lost. */
  ObjectNode awaitEnd(String id) {
    try {
      long startNanos = System.nanoTime();
      ObjectNode deployment = getWithRetries(id);
      while (!deployment.has("endedAt")) {
        printSteps(deployment);
        long intervalNanos = (System.nanoTime() - startNanos) / POLL_INTERVAL_DIVISOR;
        LockSupport.parkNanos(
            Math.clamp(intervalNanos, MIN_POLL_INTERVAL.toNanos(), MAX_POLL_INTERVAL.toNanos()));
        deployment = getWithRetries(id);
      }
      printSteps(deployment);
      printOutcome(deployment);
      return deployment;
    } catch (CommandFailed failure) {
      out.println("The deployment goes on, but cannot be followed: " + failure.getMessage());
      out.println("On any manager: skep deployment watch " + id);
      return PlainJson.MAPPER.createObjectNode().put("id", id).put("state", "unknown");
    }
  }

  /**
   * Returns the deployment with this ID, or a stack's newest. Retries only while there is no
   * leader, so that a wrong socket or a worker node fails immediately.
   */
  ObjectNode find(String idOrStack) {
    return get(idOrStack, failure -> String.valueOf(failure.getMessage()).contains(NO_LEADER));
  }

  private ObjectNode getWithRetries(String id) {
    return get(id, failure -> failure.status() == 0 || failure.status() >= 500); // 0: no response
  }

  private ObjectNode get(String id, Predicate<CommandFailed> isTransient) {
    long deadline = System.nanoTime() + RETRY_TIMEOUT.toNanos();
    while (true) {
      try {
        return (ObjectNode) client.get(PATH + "/" + UrlText.encode(id));
      } catch (CommandFailed failure) {
        if (!isTransient.test(failure) || System.nanoTime() - deadline > 0) {
          throw failure;
        }
        printIfChanged("", "waiting for the manager: " + failure.getMessage());
        LockSupport.parkNanos(MAX_POLL_INTERVAL.toNanos());
      }
    }
  }

  private void printSteps(JsonNode deployment) {
    if (deployment.has("reason") && !deployment.has("endedAt")) {
      printIfChanged(" ", "failed: " + deployment.path("reason").asText());
    }
    deployment.path("images").forEach(this::printImage);
    int width =
        deployment
            .path("services")
            .valueStream()
            .mapToInt(each -> each.path("name").asText().length())
            .max()
            .orElse(1);
    for (JsonNode service : deployment.path("services")) {
      String name = service.path("name").asText();
      String state = state(service);
      String detail = service.path("detail").asText();
      if (!detail.isEmpty() || !state.matches("unchanged|waiting")) {
        printIfChanged(
            name,
            name
                + " ".repeat(width - name.length() + 2)
                + state
                + (detail.isEmpty() ? "" : (state.equals("waiting") ? " " : ": ") + detail));
      }
    }
  }

  /** Prints an image's transfers in steps of 10 %, so that a CI log stays short. */
  private void printImage(JsonNode image) {
    String name = "image " + image.path("name").asText();
    if (state(image).equals("done")) {
      printIfChanged(name, name + "  on its nodes");
    }
    for (JsonNode transfer : image.path("transfers")) {
      long total = transfer.path("total").asLong();
      long tenths = total == 0 ? 0 : transfer.path("done").asLong() * 10 / total;
      String label =
          PlainText.line(
              "%s  %s -> %s"
                  .formatted(name, transfer.path("from").asText(), transfer.path("to").asText()));
      if (total > 0) {
        printIfChanged(
            label,
            tenths >= 10
                ? label + ": unpacking"
                : "%s: %d%% of %s".formatted(label, tenths * 10, Sizes.text(total)));
      }
    }
  }

  private void printIfChanged(String subject, String line) {
    if (!line.equals(lastLines.put(subject, line))) {
      Instant now = Instant.now();
      out.println(
          TimeText.brief(now.toString(), now, ZoneId.systemDefault())
              + "  "
              + TimeText.localizeTimes(line));
    }
  }

  static String state(JsonNode item) {
    return item.path("state").asText().replace('_', ' ');
  }

  /** Prints the deployment's outcome, and the output of the task that made it fail. */
  void printOutcome(ObjectNode deployment) {
    String outcome =
        switch (deployment.path("state").asText()) {
          case "succeeded" -> "succeeded";
          case "rolled_back" -> "failed, and was rolled back";
          case "failed" -> "failed, and changes of it remain";
          default -> "is " + state(deployment);
        };
    out.println(
        "Deployment %s of %s %s%s"
            .formatted(
                deployment.path("id").asText(),
                deployment.path("stack").asText(),
                outcome,
                deployment.has("reason") ? ": " + deployment.path("reason").asText() : ""));
    // Each problem is a step that could not be completed.
    deployment.path("problems").forEach(each -> out.println("Abandoned: " + each.asText()));
    deployment
        .path("keptVolumes")
        .forEach(
            each ->
                out.println("Volume " + each.asText() + " stays; a deployment deletes no data."));
    if (deployment.has("failedService")) {
      printTaskOutput(deployment);
    }
  }

  private void printTaskOutput(ObjectNode deployment) {
    Instant from = Instant.parse(deployment.path("startedAt").asText());
    Instant until = Instant.parse(deployment.path("endedAt").asText(Instant.MAX.toString()));
    try {
      JsonNode output = client.get(PATH + "/" + deployment.path("id").asText() + "/output");
      if (output.hasNonNull("off")) { // why saving task output is disabled
        out.println("Last output: " + output.path("off").asText());
      }
      for (JsonNode task : output.path("tasks")) {
        Instant time = Instant.parse(task.path("time").asText());
        if (!time.isBefore(from) && !time.isAfter(until)) {
          deployment.set("output", task);
          var _ = TaskLines.print(out, "", task, OUTPUT_LINES);
          return;
        }
      }
    } catch (CommandFailed failure) {
      out.println("Last output: " + failure.getMessage());
    }
  }
}
