package io.skep.cli.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.CommandFailed;
import io.skep.model.UrlText;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.DrainDeadline;
import java.io.PrintWriter;
import java.io.Writer;
import java.time.Duration;
import java.util.Set;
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
  private static final Duration POLL = Duration.ofMillis(500);

  /** How many questions in a row may go unanswered, as they do during a failover. */
  private static final int MOST_FAILURES = 120;

  private static final Set<Integer> TRANSIENT = Set.of(0, 429, 502, 503, 504);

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

  @Override
  public Integer call() throws InterruptedException {
    DrainText text =
        new DrainText(
            options.json ? new PrintWriter(Writer.nullWriter()) : spec.commandLine().getOut());
    try (ApiClient api = options.connect()) {
      JsonNode plan = plan(api, node, deadline);
      text.plan(plan);
      String id = plan.path("node").asText();
      begin(api, id, plan);
      JsonNode progress = progress(api, id);
      while (!detach && progress.path("state").asText().equals("draining")) {
        text.changes(progress);
        Thread.sleep(POLL);
        progress = progress(api, id);
      }
      text.changes(progress);
      options.print(spec, ((ObjectNode) progress).set("plan", plan), _ -> {});
      if (!detach) {
        requireSuccess(progress);
      }
      text.end(progress);
      return 0;
    }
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
              + " would start without their data; let them wait for the node with the service label "
              + DataPolicy.LABEL
              + "=never, or pass --leave-data");
    }
  }

  private static JsonNode progress(ApiClient api, String id) throws InterruptedException {
    for (int failures = 0; ; failures++) {
      try {
        return api.get("/skep/v1/nodes/" + id + "/drain");
      } catch (CommandFailed e) {
        if (!TRANSIENT.contains(e.status()) || failures == MOST_FAILURES) {
          throw e;
        }
        Thread.sleep(POLL);
      }
    }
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
