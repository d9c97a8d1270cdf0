package io.skep.cli.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.output.Moment;
import io.skep.cli.output.TaskLines;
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
  private static final int ROLLED_BACK = 3;
  private static final int FAILED = 4;
  private static final int UNKNOWN = 5;
  private static final int OUTPUT_LINES = 40;
  private static final Duration MIN_PAUSE = Duration.ofMillis(100);
  private static final Duration MAX_PAUSE = Duration.ofMillis(500);

  /** The poll interval is the elapsed time divided by this, within the two bounds above. */
  private static final int WAITED_PER_PAUSE = 100;

  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private final ApiClient client;
  private final PrintWriter out;
  private final Map<String, String> said = new HashMap<>();

  DeploymentWatch(ApiClient client, PrintWriter out) {
    this.client = client;
    this.out = out;
  }

  /** Returns the exit code for a result of {@link #untilEnd}. */
  static int exitCode(JsonNode deployment) {
    return switch (deployment.path("state").asText()) {
      case "succeeded" -> 0;
      case "rolled_back" -> ROLLED_BACK;
      case "failed" -> FAILED;
      default -> UNKNOWN;
    };
  }

  /** Returns the deployment once it has ended; its state is {@code unknown} if contact is lost. */
  ObjectNode untilEnd(String id) {
    try {
      long begun = System.nanoTime();
      ObjectNode deployment = patiently(id);
      while (!deployment.has("endedAt")) {
        steps(deployment);
        long pause = (System.nanoTime() - begun) / WAITED_PER_PAUSE;
        LockSupport.parkNanos(Math.clamp(pause, MIN_PAUSE.toNanos(), MAX_PAUSE.toNanos()));
        deployment = patiently(id);
      }
      steps(deployment);
      conclude(deployment);
      return deployment;
    } catch (CommandFailed lost) {
      out.println("The deployment goes on, but cannot be followed: " + lost.getMessage());
      out.println("On any manager: skep deployment watch " + id);
      return PlainJson.MAPPER.createObjectNode().put("id", id).put("state", "unknown");
    }
  }

  /**
   * Returns the deployment with this ID, or a stack's newest. Retries only while there is no
   * leader, so that a wrong socket or a worker node fails immediately.
   */
  ObjectNode find(String which) {
    return get(which, failure -> String.valueOf(failure.getMessage()).contains(NO_LEADER));
  }

  private ObjectNode patiently(String id) {
    return get(id, failure -> failure.status() == 0 || failure.status() >= 500);
  }

  private ObjectNode get(String id, Predicate<CommandFailed> passes) {
    long end = System.nanoTime() + PATIENCE.toNanos();
    while (true) {
      try {
        return (ObjectNode) client.get(PATH + "/" + UrlText.encode(id));
      } catch (CommandFailed failure) {
        if (!passes.test(failure) || System.nanoTime() - end > 0) {
          throw failure;
        }
        say("", "waiting for the manager: " + failure.getMessage());
        LockSupport.parkNanos(MAX_PAUSE.toNanos());
      }
    }
  }

  private void steps(JsonNode deployment) {
    if (deployment.has("reason") && !deployment.has("endedAt")) {
      say(" ", "failed: " + deployment.path("reason").asText());
    }
    deployment.path("images").forEach(this::image);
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
        say(
            name,
            name
                + " ".repeat(width - name.length() + 2)
                + state
                + (detail.isEmpty() ? "" : (state.equals("waiting") ? " " : ": ") + detail));
      }
    }
  }

  /** Prints an image's transfers in steps of 10 %, so that a CI log stays short. */
  private void image(JsonNode image) {
    String name = "image " + image.path("name").asText();
    if (state(image).equals("done")) {
      say(name, name + "  on its nodes");
    }
    for (JsonNode transfer : image.path("transfers")) {
      long total = transfer.path("total").asLong();
      long tenths = total == 0 ? 0 : transfer.path("done").asLong() * 10 / total;
      String way =
          PlainText.line(
              "%s  %s -> %s"
                  .formatted(name, transfer.path("from").asText(), transfer.path("to").asText()));
      if (total > 0) {
        say(
            way,
            tenths >= 10
                ? way + ": unpacking"
                : "%s: %d%% of %s".formatted(way, tenths * 10, Sizes.text(total)));
      }
    }
  }

  private void say(String subject, String line) {
    if (!line.equals(said.put(subject, line))) {
      Instant now = Instant.now();
      out.println(
          Moment.brief(now.toString(), now, ZoneId.systemDefault())
              + "  "
              + Moment.inSentence(line));
    }
  }

  static String state(JsonNode of) {
    return of.path("state").asText().replace('_', ' ');
  }

  /** Prints the deployment's outcome, and the output of the task that made it fail. */
  void conclude(ObjectNode deployment) {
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
    deployment.path("problems").forEach(each -> out.println("Given up: " + each.asText()));
    deployment
        .path("keptVolumes")
        .forEach(
            each ->
                out.println("Volume " + each.asText() + " stays; a deployment deletes no data."));
    if (deployment.has("failedService")) {
      output(deployment);
    }
  }

  private void output(ObjectNode deployment) {
    Instant from = Instant.parse(deployment.path("startedAt").asText());
    Instant until = Instant.parse(deployment.path("endedAt").asText(Instant.MAX.toString()));
    try {
      JsonNode kept = client.get(PATH + "/" + deployment.path("id").asText() + "/output");
      if (kept.hasNonNull("off")) {
        out.println("Last output: " + kept.path("off").asText());
      }
      for (JsonNode task : kept.path("tasks")) {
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
