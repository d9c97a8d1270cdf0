package io.skep.cli.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.consent.Consent;
import io.skep.cli.consent.Consent.WhenScripted;
import io.skep.cli.output.RevealOption;
import io.skep.model.input.DurationText;
import io.skep.model.json.PlainJson;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/**
 * The options and steps (plan, confirm, start, follow) of commands that run a deployment. A plan's
 * "operation", if any, is a stop, start or restart of services; "undoes" marks the plan of an undo.
 */
public final class RolloutOptions {
  private static final Pattern BLOCKED_MESSAGE =
      Pattern.compile("has the deployment (\\w+) under way");
  private static final Duration DEFAULT_WAIT_TIMEOUT = Duration.ofMinutes(10);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  @Option(
      names = {"-m", "--message"},
      paramLabel = "TEXT",
      description = "what the deployment is for; kept in the log")
  String message = "";

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      description =
          "how long each task of the deployment may take to become healthy (default: 10m)")
  String timeout = "";

  @Option(names = "--allow-pending", description = "deploy although some tasks find no node")
  boolean allowPending;

  @Option(
      names = "--overlap",
      negatable = true,
      description =
          "change a service while those that it depends on are still monitored (default: with Compose's rules)")
  @Nullable Boolean overlap;

  @Option(
      names = {"-d", "--detach"},
      description = "return once the deployment has started")
  boolean detach;

  @Option(
      names = "--wait",
      description = "wait until another deployment of the stack has ended, at most for --timeout")
  boolean waitsForOthers;

  /**
   * The stack, and the API path that starts its deployment.
   *
   * @param onPlanned runs after each plan, and may reject it by throwing {@link CommandFailed}
   * @param onAccepted runs once the deployment has started, or the plan has no changes
   */
  public record Target(String stack, String path, Runnable onPlanned, Runnable onAccepted) {
    public Target(String stack, String path) {
      this(stack, path, () -> {}, () -> {});
    }
  }

  /** Shows the request's plan, sends it and follows the deployment; returns the exit code. */
  public int run(
      CommandSpec command,
      ApiClientOptions api,
      RevealOption reveal,
      Target target,
      ObjectNode body,
      Consent consent) {
    body.put("message", message).put("timeout", timeout).put("allowPending", allowPending);
    if (overlap != null) {
      body.put("overlap", overlap); // Sent only if set, because an older manager refuses it.
    }
    PrintWriter out = consent.previewWriter();
    ObjectNode result = PlainJson.MAPPER.createObjectNode().put("stack", target.stack());
    long deadline =
        System.nanoTime()
            + DurationText.parse(timeout)
                .filter(it -> it.toDays() <= 30)
                .orElse(DEFAULT_WAIT_TIMEOUT)
                .toNanos();
    try (ApiClient client = api.connect()) {
      while (true) {
        try {
          body.remove("plan"); // the fingerprint from an earlier attempt
          JsonNode plan = client.post(reveal.applyTo(target.path() + "?dryRun=true"), body);
          result.remove("blockedBy");
          target.onPlanned().run();
          return execute(client, out, target, body, consent, result.set("plan", plan));
        } catch (CommandFailed failure) {
          awaitBlockerOrThrow(failure, out, result, deadline);
        }
      }
    } catch (CommandFailed failure) {
      result.put("error", failure.getMessage()).putIfAbsent("state", result.textNode("refused"));
      throw failure;
    } finally {
      api.print(command, result, _ -> {}); // prints only with --json
    }
  }

  /** With --wait, sleeps if another deployment blocks this one; otherwise rethrows. */
  private void awaitBlockerOrThrow(
      CommandFailed failure, PrintWriter out, ObjectNode result, long deadline) {
    Matcher blocked = BLOCKED_MESSAGE.matcher(String.valueOf(failure.getMessage()));
    if (failure.status() != 409 || !blocked.find()) {
      result.remove("blockedBy");
      throw failure;
    }
    boolean isNew = !result.path("blockedBy").asText().equals(blocked.group(1));
    result.put("blockedBy", blocked.group(1));
    if (!waitsForOthers || System.nanoTime() - deadline > 0) {
      throw failure;
    }
    if (isNew) {
      out.println("Waiting for the deployment " + blocked.group(1) + " to end.");
    }
    LockSupport.parkNanos(RETRY_DELAY.toNanos());
  }

  private int execute(
      ApiClient client,
      PrintWriter out,
      Target target,
      ObjectNode body,
      Consent consent,
      ObjectNode result) {
    JsonNode plan = result.path("plan");
    StackPlanText.print(out, plan);
    if (!plan.path("refusals").isEmpty()) {
      throw new CommandFailed("nothing was changed", 400);
    }
    if (!plan.path("changes").asBoolean()) {
      target.onAccepted().run();
      out.println(
          plan.has("operation")
              ? "There is nothing to " + plan.path("operation").asText() + "."
              : "The stack " + plan.path("stack").asText() + " needs no change.");
      result.put("state", "unchanged");
      return 0;
    }
    if (!isConfirmed(consent, plan)) {
      result.put("state", "planned");
      return 0;
    }
    // Send the plan's fingerprint, so that only the confirmed plan can start.
    body.put("plan", plan.path("plan").asText());
    String id = start(client, target.path(), body, result);
    target.onAccepted().run();
    return follow(client, out, id, result);
  }

  // The enum says what happens in a script that passes neither --yes nor --dry-run.
  private static boolean isConfirmed(Consent consent, JsonNode plan) {
    if (plan.has("operation")) {
      return consent.isConfirmed("Continue?", WhenScripted.ACTS);
    }
    return plan.has("undoes")
        ? consent.isConfirmed("Undo?", WhenScripted.PREVIEWS)
        : consent.isConfirmed("Deploy?", WhenScripted.ASKS_OR_ACTS);
  }

  private static String start(ApiClient client, String path, ObjectNode body, ObjectNode result) {
    try {
      return client.post(path, body).path("id").asText();
    } catch (CommandFailed failure) {
      if (failure.status() != 0 && failure.status() < 500) { // 0: no response
        throw failure;
      }
      result.put("state", "unknown").put("error", failure.getMessage());
      return "";
    }
  }

  private int follow(ApiClient client, PrintWriter out, String id, ObjectNode result) {
    if (id.isEmpty()) {
      out.println(
          "No answer; 'skep deployment ls' shows whether it has started: "
              + result.path("error").asText());
      return DeploymentWatch.exitCode(result);
    }
    out.println("Deployment " + id + " has started; it goes on if this command ends.");
    result.put("id", id).put("state", "running");
    return detach
        ? 0
        : DeploymentWatch.exitCode(result.setAll(new DeploymentWatch(client, out).awaitEnd(id)));
  }
}
