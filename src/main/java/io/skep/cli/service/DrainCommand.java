package io.skep.cli.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.client.Polling;
import io.skep.cli.move.MoveCourse;
import io.skep.cli.move.MoveOptions;
import io.skep.model.UrlText;
import io.skep.model.json.PlainJson;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.DrainDeadline;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code skep drain}: shows the plan, drains as {@code docker node update} does, and follows. */
@Command(
    name = "drain",
    description =
        "Move all tasks off a node without downtime: show the plan, then the progress. The exit"
            + " code is 1 if the drain is called off, the deadline stops a task, or a replacement does"
            + " not run.")
public final class DrainCommand implements Callable<Integer> {
  @Mixin private final ApiClientOptions options = new ApiClientOptions();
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

  @Mixin private final MoveOptions how = new MoveOptions();

  @Override
  public Integer call() throws InterruptedException {
    if (how.areGiven() && !moveData) {
      throw new CommandFailed("--to and --leave-paths need --move-data");
    }
    DrainText text =
        new DrainText(
            options.json ? new PrintWriter(Writer.nullWriter()) : spec.commandLine().getOut());
    try (ApiClient api = options.connect()) {
      JsonNode plan = plan(api, node, deadline);
      String id = plan.path("node").asText();
      JsonNode move = moveData ? moveData(api, plan, text) : null;
      if (move == null) {
        text.plan(plan);
        begin(api, id, plan);
      }
      ObjectNode extras = PlainJson.MAPPER.createObjectNode().set("plan", plan);
      Optional.ofNullable(move).ifPresent(it -> extras.set("move", it));
      JsonNode progress = progress(api, id);
      if (move != null && (detach || !move.path("problem").asText().isEmpty())) {
        options.print(spec, ((ObjectNode) progress).setAll(extras), _ -> {});
        if (!detach) {
          MoveCourse.requireSuccess(move);
        }
        return 0;
      }
      while (!detach && progress.path("state").asText().equals("draining")) {
        text.changes(progress);
        Polling.pause();
        progress = progress(api, id);
      }
      text.changes(progress);
      options.print(spec, ((ObjectNode) progress).setAll(extras), _ -> {});
      if (!detach) {
        requireSuccess(progress);
        Optional.ofNullable(move).ifPresent(MoveCourse::requireSuccess);
      }
      text.end(progress);
      return 0;
    }
  }

  /** Moves the data, after which the leader drains the node; returns null if none can move. */
  private @Nullable JsonNode moveData(ApiClient api, JsonNode drain, DrainText text)
      throws InterruptedException {
    String id = drain.path("node").asText();
    MoveCourse course =
        new MoveCourse(
            api, options.json ? spec.commandLine().getErr() : spec.commandLine().getOut());
    String move = course.draining(id).orElse("");
    if (move.isEmpty()) {
      JsonNode plan = course.plan("node=" + id, how);
      if (!leaveData && !MoveCourse.refused(plan).isEmpty()) {
        throw new CommandFailed(
            "nothing was changed, as %s cannot move; --leave-data drains without those data"
                .formatted(MoveCourse.refused(plan)));
      }
      if (plan.findValue("to") == null) {
        return null;
      }
      text.planAfter(drain, plan);
      ObjectNode body =
          PlainJson.MAPPER.createObjectNode().put("drain", true).put("leaveData", leaveData);
      Optional.ofNullable(deadline).ifPresent(it -> body.put("deadline", it));
      move = course.start(plan, body, how);
    }
    return detach ? course.get(move) : course.follow(move);
  }

  static JsonNode plan(ApiClient api, String node, @Nullable String deadline) {
    return api.get(
        "/skep/v1/nodes/"
            + UrlText.encode(node)
            + "/drain-plan"
            + (deadline == null ? "" : "?deadline=" + UrlText.encode(deadline)));
  }

  private void begin(ApiClient api, String id, JsonNode plan) {
    JsonNode now = api.get("/nodes/" + id);
    if (!now.at("/Spec/Availability").asText().equals("drain") && !leaveData) {
      requireNoDataLeft(plan);
    }
    ObjectNode wanted = now.path("Spec").deepCopy();
    wanted.put("Availability", "drain");
    if (deadline != null) {
      wanted.withObjectProperty("Labels").put(DrainDeadline.ONCE, deadline);
    }
    if (!wanted.equals(now.path("Spec"))) {
      api.post("/nodes/" + id + "/update?version=" + now.at("/Version/Index").asLong(), wanted);
    }
  }

  private static void requireNoDataLeft(JsonNode plan) {
    String services =
        Stream.concat(
                plan.path("services")
                    .valueStream()
                    .filter(service -> service.findValue("leftBehind") != null)
                    .map(service -> service.at("/service/name")),
                plan.path("deployments")
                    .valueStream()
                    .flatMap(each -> each.path("withData").valueStream()))
            .map(JsonNode::asText)
            .distinct()
            .collect(Collectors.joining(", "));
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
      throw new CommandFailed("the drain of " + name + " was called off");
    }
    if (!progress.path("clean").asBoolean()) {
      throw new CommandFailed(name + " is drained, but " + DrainText.faults(progress));
    }
  }
}
