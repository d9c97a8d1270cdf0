package io.skep.cli.move;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.transport.DockerHttpClient.Request.Method;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.client.Polling;
import io.skep.cli.client.ResumeHint;
import io.skep.cli.consent.Consent;
import io.skep.cli.consent.Consent.WhenScripted;
import io.skep.model.Feature;
import io.skep.model.UrlText;
import io.skep.model.display.PlainText;
import io.skep.model.json.PlainJson;
import io.skep.model.spec.StoppedLabel;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code skep data restore}: restores the local volumes of a slot (a replica such as {@code db.1})
 * from a backup, and restarts it. A "run" is the one-off task that fills the new volumes.
 */
@Command(
    name = "restore",
    description = {
      "Restore the volumes of a slot from their backup, and start the slot with them.",
      "The backup job's restore command fills new volumes first. If you interrupt this command, that goes on; run it again within an hour to finish."
    })
final class RestoreCommand implements Callable<Integer> {
  private static final Pattern SLOT = Pattern.compile("(.+)\\.(\\d{1,9})");
  private static final Duration START_TIMEOUT = Duration.ofMinutes(10);
  private static final int MAX_START_ATTEMPTS = 4;
  private static final int HTTP_CONFLICT = 409;
  private static final int OUTPUT_LINES = 20;
  private static final int FRAME_HEADER_BYTES = 8;

  @Mixin private final ApiClientOptions options = new ApiClientOptions();
  @Mixin private final Consent consent = new Consent();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      index = "0",
      paramLabel = "SLOT",
      description = "such as db.1, or a service with one slot")
  String slot = "";

  @Parameters(
      index = "1..*",
      paramLabel = "ARGUMENT",
      description = "added to the job's restore command, such as the ID of a snapshot")
  List<String> arguments = new ArrayList<>();

  @Option(
      names = "--to",
      paramLabel = "NODE",
      description = "the node (default: the slot's own if it can, else the one with fewest tasks)")
  String to = "";

  @Override
  public Integer call() throws InterruptedException {
    Matcher numbered = SLOT.matcher(slot);
    String service = numbered.matches() ? numbered.group(1) : slot;
    String path = "/skep/v1/services/" + UrlText.encode(service) + "/data/restore";
    String query = "?slot=" + (numbered.matches() ? numbered.group(2) : "") + "&to=";
    PrintWriter out = consent.previewWriter();
    try (ApiClient api = options.connect()) {
      api.require(Feature.VOLUME_BACKUPS);
      JsonNode plan = api.get(path + query + UrlText.encode(to));
      ArrayNode command = plan.path("command").deepCopy();
      arguments.forEach(command::add);
      String runId = plan.at("/run/id").asText();
      // "run" in the plan is an unfinished earlier restore; resume it if it matches this one.
      boolean resumes =
          plan.at("/run/command").equals(command)
              && (to.isEmpty() || plan.at("/run/node").equals(plan.path("node")));
      if (resumes) {
        plan = api.get(path + query + plan.at("/run/node").asText());
        out.println("An earlier restore is not finished, and this one goes on with it.");
      }
      plan.path("effects").forEach(effect -> out.println(effect.asText()));
      out.println(describeBackup(plan));
      // Without a terminal to ask on, this fails unless --yes is given.
      if (!consent.isConfirmed("Restore?", WhenScripted.ASKS_OR_FAILS)) {
        options.print(spec, plan, _ -> {});
        return 0;
      }
      ConfirmedRestore restore = new ConfirmedRestore(service, path, path + query, plan);
      try {
        if (resumes) {
          return finish(api, restore, runId);
        }
      } catch (CommandFailed failure) {
        if (failure.status() != HTTP_CONFLICT) {
          throw failure;
        }
        out.println("It cannot be finished, and begins again: " + failure.getMessage());
      }
      return finish(api, restore, start(api, plan, command));
    }
  }

  private String describeBackup(JsonNode plan) {
    String caveat = " What was written after that backup is not in it.";
    if (!arguments.isEmpty()) {
      return "The backup is the one that you have named: "
          + PlainText.line(String.join(" ", arguments))
          + "."
          + caveat;
    }
    return plan.has("lastBackup")
        ? "The last backup began at "
            + Instant.parse(plan.path("lastBackup").asText()).truncatedTo(ChronoUnit.SECONDS)
            + "."
            + caveat
        : "This swarm has no record of a backup of these data.";
  }

  /** The API paths to commit a restore and to fetch its plan, and the plan that was confirmed. */
  private record ConfirmedRestore(String service, String path, String planPath, JsonNode plan) {}

  /** Waits for the task that fills the new volumes, and switches the slot over to them. */
  private int finish(ApiClient api, ConfirmedRestore restore, String runId)
      throws InterruptedException {
    String slotName = restore.plan().path("slot").asText();
    consent.previewWriter().println("Restoring the volumes of " + slotName);
    consent.previewWriter().flush();
    try (ResumeHint _ = new ResumeHint(consent.previewWriter())) {
      awaitFilled(api, runId, slotName);
    }
    // "setsDataAside": the slot has reachable data. Keep data that appeared after the confirmation.
    if (!restore.plan().path("setsDataAside").asBoolean()
        && Polling.get(api, restore.planPath()).path("setsDataAside").asBoolean()) {
      throw new CommandFailed(
          slotName
              + " has its own data again, which are newer, and keeps them; to use the backup"
              + " all the same, run this command again");
    }
    Set<String> previousTaskIds = runningIds(activeSlotTasks(api, restore.service(), slotName));
    JsonNode result =
        api.post(restore.path(), PlainJson.MAPPER.createObjectNode().put("run", runId));
    String outcome =
        awaitStart(
            api,
            restore.service(),
            slotName,
            previousTaskIds,
            restore.plan().path("node").asText());
    options.print(spec, result, out -> out.println(outcome));
    return 0;
  }

  /** Starts the job's restore command as a detached one-off task, and returns its ID. */
  private static String start(ApiClient api, JsonNode plan, JsonNode command) {
    ObjectNode body =
        PlainJson.MAPPER
            .createObjectNode()
            .put("Detach", true)
            .put("Node", plan.path("node").asText())
            .put("Restores", plan.path("slot").asText())
            .set("Cmd", command);
    String path = "/skep/v1/services/" + UrlText.encode(plan.path("job").asText()) + "/run";
    String id = "";
    try (Response response = api.send(Method.POST, path, body.toString())) {
      BufferedReader lines = new BufferedReader(new InputStreamReader(response.getBody(), UTF_8));
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        JsonNode event = PlainJson.MAPPER.readTree(line);
        if (event.hasNonNull("error")) {
          throw new CommandFailed("nothing was changed: " + event.path("error").asText());
        }
        id = event.path("id").asText(id);
      }
    } catch (IOException e) {
      throw new CommandFailed("lost the connection to the daemon; run this command again");
    }
    return id;
  }

  private void awaitFilled(ApiClient api, String runId, String slotName)
      throws InterruptedException {
    while (true) {
      JsonNode task = Polling.get(api, "/tasks/" + runId);
      String state = task.at("/Status/State").asText();
      if (state.equals("complete")) {
        printOutput(api, task);
        return;
      }
      if (state.matches("failed|rejected|shutdown|orphaned|remove")
          || task.path("DesiredState").asText().matches("shutdown|remove")) {
        printOutput(api, task);
        throw new CommandFailed(
            "the restore has failed (%s), and %s is as it was"
                .formatted(task.at("/Status/Err").asText(state), slotName));
      }
      Polling.pause();
    }
  }

  /** Prints the task's last output. Best effort, because the outcome does not depend on it. */
  private void printOutput(ApiClient api, JsonNode task) {
    String path =
        "/containers/%s/logs?stdout=1&stderr=1&tail=%d"
            .formatted(task.at("/Status/ContainerStatus/ContainerID").asText(), OUTPUT_LINES);
    try (Response response = api.open(path);
        InputStream frames = response.getBody()) {
      for (byte[] header = frames.readNBytes(FRAME_HEADER_BYTES);
          header.length == FRAME_HEADER_BYTES;
          header = frames.readNBytes(FRAME_HEADER_BYTES)) {
        int length = Math.clamp(ByteBuffer.wrap(header).getInt(Integer.BYTES), 0, 1 << 20);
        new String(frames.readNBytes(length), UTF_8)
            .lines()
            .forEach(line -> consent.previewWriter().println("  | " + PlainText.line(line)));
      }
    } catch (IOException | CommandFailed _) {
      consent.previewWriter().println("  (the output of the restore is not available)");
    }
  }

  private static List<JsonNode> activeSlotTasks(ApiClient api, String service, String slotName)
      throws InterruptedException {
    ObjectNode filters = PlainJson.MAPPER.createObjectNode();
    filters.putArray("service").add(service);
    return Polling.get(api, "/tasks?filters=" + UrlText.encode(filters.toString()))
        .valueStream()
        .filter(task -> slotName.endsWith("." + task.path("Slot").asLong()))
        .filter(task -> task.path("DesiredState").asText().matches("ready|running"))
        .toList();
  }

  private static Set<String> runningIds(List<JsonNode> tasks) {
    return tasks.stream()
        .filter(task -> task.at("/Status/State").asText().equals("running"))
        .map(task -> task.path("ID").asText())
        .collect(Collectors.toSet());
  }

  /** Waits until a new task of the slot runs on the node; returns the message for the user. */
  private static String awaitStart(
      ApiClient api, String service, String slotName, Set<String> previousTaskIds, String node)
      throws InterruptedException {
    JsonNode spec = Polling.get(api, "/services/" + UrlText.encode(service)).path("Spec");
    if (spec.path("Labels").path(StoppedLabel.LABEL).asBoolean()
        || spec.at("/Mode/Replicated/Replicas").asLong() == 0) {
      return slotName + " is restored, and uses these data when you start it";
    }
    Instant deadline = Instant.now().plus(START_TIMEOUT);
    Set<String> attempts = new HashSet<>();
    while (Instant.now().isBefore(deadline) && attempts.size() <= MAX_START_ATTEMPTS) {
      List<JsonNode> tasksOnNode =
          activeSlotTasks(api, service, slotName).stream()
              .filter(task -> task.path("NodeID").asText().equals(node))
              .toList();
      tasksOnNode.forEach(task -> attempts.add(task.path("ID").asText()));
      if (!previousTaskIds.containsAll(runningIds(tasksOnNode))) {
        return slotName + " runs with the restored data";
      }
      Polling.pause();
    }
    throw new CommandFailed(slotName + " is restored, but does not run; see skep why " + service);
  }
}
