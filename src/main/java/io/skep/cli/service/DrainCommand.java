package io.skep.cli.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.client.Polling;
import io.skep.cli.consent.Consent;
import io.skep.cli.consent.Consent.WhenScripted;
import io.skep.cli.move.MoveClient;
import io.skep.cli.move.MoveOptions;
import io.skep.model.Default;
import io.skep.model.UrlText;
import io.skep.model.json.PlainJson;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.DrainDeadline;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code skep drain}: shows the plan for draining a node, starts the drain, and follows it. */
@Command(
    name = "drain",
    description =
        "Move all tasks off a node: show the plan, then the progress. The exit"
            + " code is 1 if the drain is cancelled, the deadline stops a task, or a replacement does"
            + " not run.")
public final class DrainCommand implements Callable<Integer> {
  @Mixin private final ApiClientOptions options = new ApiClientOptions();
  @Mixin private final Consent consent = new Consent();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(paramLabel = "NODE", description = "the node's host name or ID")
  String node = "";

  @Option(
      names = "--deadline",
      paramLabel = "DURATION",
      description =
          "stop the remaining tasks so long after this drain began, such as 5m, 0 or never"
              + " (default: the node's label, else 15m)")
  @Nullable String deadline;

  @Option(
      names = {"-d", "--detach"},
      description = "start the drain, and do not wait for its end")
  boolean detach;

  @Option(
      names = "--leave-data",
      description = "drain even if tasks will start elsewhere without their local volumes")
  boolean leaveData;

  @Option(
      names = "--move-data",
      description =
          "first move the local volumes of the node's slots to other nodes, with their tasks")
  boolean moveData;

  @Mixin private final MoveOptions moveOptions = new MoveOptions();

  @Override
  public Integer call() throws InterruptedException {
    if (moveOptions.isAnySet() && !moveData) {
      throw new CommandFailed("--to and --leave-paths need --move-data");
    }
    try (ApiClient api = options.connect()) {
      JsonNode plan = plan(api, node, deadline);
      String id = plan.path("node").asText();
      JsonNode move = null;
      MoveClient moves = new MoveClient(api, consent.previewWriter());
      // Resume a data move that is already under way, if any. A move ends by starting the drain.
      String moveId = moveData ? moves.findDrainMove(id).orElse("") : "";
      JsonNode movePlan = moveData && moveId.isEmpty() ? planMove(moves, id) : null;
      if ((moveId.isEmpty() || consent.dryRun) && !isConfirmed(api, plan, movePlan)) {
        Optional.ofNullable(movePlan).ifPresent(it -> ((ObjectNode) plan).set("move", it));
        options.print(spec, plan, _ -> {});
        return 0;
      }
      if (movePlan != null) {
        ObjectNode body =
            PlainJson.MAPPER.createObjectNode().put("drain", true).put("leaveData", leaveData);
        Optional.ofNullable(deadline).ifPresent(it -> body.put("deadline", it));
        moveId = moves.startMove(movePlan, body, moveOptions);
      }
      if (moveId.isEmpty()) {
        startDrain(api, id);
      } else {
        move = detach ? moves.get(moveId) : moves.follow(moveId);
      }
      follow(api, plan, move);
      return 0;
    }
  }

  private void follow(ApiClient api, JsonNode plan, @Nullable JsonNode move)
      throws InterruptedException {
    DrainText text = text(!options.json);
    String id = plan.path("node").asText();
    ObjectNode extras = PlainJson.MAPPER.createObjectNode().set("plan", plan);
    Optional.ofNullable(move).ifPresent(it -> extras.set("move", it));
    JsonNode progress = progress(api, id);
    if (move != null && (detach || !move.path("problem").asText().isEmpty())) {
      options.print(spec, ((ObjectNode) progress).setAll(extras), _ -> {});
      if (!detach) {
        MoveClient.requireSuccess(move);
      }
      return;
    }
    while (!detach && progress.path("state").asText().equals("draining")) {
      text.printChangedTasks(progress);
      Polling.pause();
      progress = progress(api, id);
    }
    text.printChangedTasks(progress);
    options.print(spec, ((ObjectNode) progress).setAll(extras), _ -> {});
    if (!detach) {
      requireSuccess(progress);
      Optional.ofNullable(move).ifPresent(MoveClient::requireSuccess);
    }
    text.printEnd(progress);
  }

  private DrainText text(boolean isShown) {
    return new DrainText(isShown ? consent.previewWriter() : new PrintWriter(Writer.nullWriter()));
  }

  /** Prints and returns the plan for moving the node's volumes; null if none can move. */
  private @Nullable JsonNode planMove(MoveClient moves, String id) {
    JsonNode plan = moves.plan("node=" + id, moveOptions);
    if (!leaveData && !MoveClient.refusedSlots(plan).isEmpty()) {
      throw new CommandFailed(
          "nothing was changed, as %s cannot move; --leave-data drains without those data"
              .formatted(MoveClient.refusedSlots(plan)));
    }
    return plan.findValue("to") == null ? null : plan; // "to" is a target node
  }

  private boolean isConfirmed(ApiClient api, JsonNode plan, @Nullable JsonNode movePlan) {
    // A script needs --yes to move data, and to cause an outage if the swarm has that default.
    WhenScripted scriptMode =
        movePlan != null
                || (!detach && causesOutage(plan) && api.hasAdoptedDefault(Default.DRAIN_CONSENT))
            ? WhenScripted.ASKS_OR_FAILS
            : WhenScripted.ACTS;
    DrainText text = text(!options.json || consent.needsPreview(scriptMode));
    if (movePlan != null) {
      text.printPlanAfterMove(plan, movePlan);
      return consent.isConfirmed("Move the data and drain?", scriptMode);
    }
    text.printPlan(plan);
    JsonNode current = api.get("/nodes/" + plan.path("node").asText());
    if (current.at("/Spec/Availability").asText().equals("drain")) {
      return (deadline == null && !consent.dryRun)
          || consent.isConfirmed("Change the deadline?", WhenScripted.ACTS);
    }
    if (!leaveData) {
      requireNoDataLeft(plan);
    } else if (!servicesLeavingData(plan).isEmpty() && !options.json) {
      consent
          .previewWriter()
          .println("the data of " + String.join(", ", servicesLeavingData(plan)) + " stay behind");
    }
    return consent.isConfirmed("Drain?", scriptMode);
  }

  /** Whether a service would go down, other than one that is set to wait for its data's node. */
  private static boolean causesOutage(JsonNode plan) {
    return plan.path("services")
        .valueStream()
        .anyMatch(it -> it.path("goesDown").asBoolean() && !it.path("staysWithData").asBoolean());
  }

  static JsonNode plan(ApiClient api, String node, @Nullable String deadline) {
    return api.get(
        "/skep/v1/nodes/"
            + UrlText.encode(node)
            + "/drain-plan"
            + (deadline == null ? "" : "?deadline=" + UrlText.encode(deadline)));
  }

  private void startDrain(ApiClient api, String id) {
    JsonNode current = api.get("/nodes/" + id);
    ObjectNode newSpec = current.path("Spec").deepCopy();
    newSpec.put("Availability", "drain");
    if (deadline != null) {
      newSpec.withObjectProperty("Labels").put(DrainDeadline.THIS_DRAIN_LABEL, deadline);
    }
    if (!newSpec.equals(current.path("Spec"))) {
      api.post(
          "/nodes/" + id + "/update?version=" + current.at("/Version/Index").asLong(), newSpec);
    }
  }

  /**
   * Returns the services that would start without their local volumes. A manager of Skep 0.4.0
   * sends no {@code leavesData}, so the names are then taken from the details of its plan.
   */
  static List<String> servicesLeavingData(JsonNode plan) {
    Stream<JsonNode> names =
        plan.has("leavesData")
            ? plan.path("leavesData").valueStream()
            : Stream.concat(
                plan.path("services")
                    .valueStream()
                    .filter(service -> service.findValue("leftBehind") != null)
                    .map(service -> service.at("/service/name")),
                plan.path("deployments")
                    .valueStream()
                    .flatMap(each -> each.path("withData").valueStream()));
    return names.map(JsonNode::asText).distinct().toList();
  }

  private static void requireNoDataLeft(JsonNode plan) {
    String services = String.join(", ", servicesLeavingData(plan));
    if (!services.isEmpty()) {
      throw new CommandFailed(
          "nothing was changed, as tasks of "
              + services
              + " would start without their data; take those along with --move-data, let the tasks wait for the node with the service label "
              + DataPolicy.LABEL
              + "=never, or pass --leave-data");
    }
  }

  private static JsonNode progress(ApiClient api, String id) throws InterruptedException {
    return Polling.get(api, "/skep/v1/nodes/" + id + "/drain");
  }

  private static void requireSuccess(JsonNode progress) {
    String name = progress.path("name").asText();
    if (progress.path("state").asText().equals("none")) {
      throw new CommandFailed("the drain of " + name + " was cancelled");
    }
    if (!progress.path("clean").asBoolean()) { // a task hit the deadline or has no replacement
      throw new CommandFailed(
          name
              + " is drained, but "
              + DrainText.faults(progress)
              + "; to use the node again: docker node update --availability active "
              + name);
    }
  }
}
