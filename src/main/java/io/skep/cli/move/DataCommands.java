package io.skep.cli.move;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.consent.Consent;
import io.skep.cli.consent.Consent.WhenScripted;
import io.skep.cli.output.Table;
import io.skep.cli.output.Terminal;
import io.skep.model.UrlText;
import io.skep.model.display.Sizes;
import io.skep.model.json.PlainJson;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code skep data}: lists, moves and repairs local volumes. A slot is one replica. */
@Command(
    name = "data",
    description =
        "List the local volumes of services, move and restore them, and decide about lost data.",
    subcommands = {
      DataCommands.MoveCommand.class,
      DataCommands.ListMoves.class,
      DataCommands.Watch.class,
      DataCommands.Cancel.class,
      VolumeList.class,
      RestoreCommand.class,
      RepairCommands.StartEmpty.class,
      RepairCommands.Return.class,
      RepairCommands.Accept.class,
      PruneCommand.class,
      PolicyCommand.class
    })
public final class DataCommands {
  private static final String MOVE_HELP =
      "its ID, or a service, slot or old node for the newest move";

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "show this help")
  boolean help;

  private static int reportResult(CommandSpec spec, ApiClientOptions options, JsonNode move) {
    options.print(spec, move, _ -> {});
    MoveClient.requireSuccess(move);
    return 0;
  }

  @Command(
      name = "move",
      description = {
        "Copy a slot's local volumes to another node while its task runs, stop the task, copy the rest, and start it there.",
        "Slots that share the volumes move too. The exit code is 1 if the move is refused or aborted, or a task does not start."
      })
  static final class MoveCommand implements Callable<Integer> {
    @Mixin private final ApiClientOptions options = new ApiClientOptions();
    @Mixin private final Consent consent = new Consent();
    @Spec private CommandSpec spec = CommandSpec.create();

    @Parameters(
        paramLabel = "SLOT",
        description = "such as db.1, or a service if all its slots share the data")
    String slot = "";

    @Mixin private final MoveOptions moveOptions = new MoveOptions();

    @Option(
        names = {"-d", "--detach"},
        description = "return once the move has started")
    boolean detach;

    @Override
    public Integer call() throws InterruptedException {
      try (ApiClient api = options.connect()) {
        MoveClient moves = new MoveClient(api, Terminal.textWriter(spec));
        JsonNode plan = moves.plan("slot=" + UrlText.encode(slot), moveOptions);
        boolean refused = !MoveClient.refusedSlots(plan).isEmpty();
        if (refused || !consent.isConfirmed("Move?", WhenScripted.ASKS_OR_FAILS)) {
          options.print(spec, plan, _ -> {});
          if (refused) {
            throw new CommandFailed("nothing was changed");
          }
          return 0;
        }
        ObjectNode body =
            PlainJson.MAPPER
                .createObjectNode()
                .put("slot", slot)
                .put("to", plan.at("/parts/0/to/id").asText());
        String id = moves.startMove(plan, body, moveOptions);
        if (detach) {
          options.print(spec, moves.get(id), _ -> {});
          return 0;
        }
        return reportResult(spec, options, moves.follow(id));
      }
    }
  }

  @Command(name = "ls", description = "List the moves that are under way, and the last 100.")
  static final class ListMoves implements Runnable {
    @Mixin private final ApiClientOptions options = new ApiClientOptions();
    @Spec private CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
      try (ApiClient api = options.connect()) {
        JsonNode response = api.get("/skep/v1/moves");
        options.print(spec, response, out -> table(response).print(out));
      }
    }

    private static Table table(JsonNode response) {
      Table table = new Table("ID", "SLOTS", "SIZE", "FROM", "TO", "STATE", "OLD COPY");
      for (JsonNode move : response.path("moves")) {
        for (int i = 0; i < move.path("parts").size(); i++) {
          JsonNode part = move.path("parts").path(i);
          // A move's parts (groups of volumes) run in turn; "part" is the index of the current one.
          int orderToCurrent = Integer.compare(i, move.path("part").asInt());
          boolean moved = part.path("moved").asBoolean();
          boolean failed = !move.path("problem").asText().isEmpty();
          String waitsFor = orderToCurrent == 0 ? move.path("waitsFor").asText() : "";
          String state =
              moved && (orderToCurrent < 0 || failed)
                  ? "moved"
                  : orderToCurrent > 0 && !failed ? "queued" : MoveText.describeState(move);
          table.add(
              move.path("id").asText().replaceFirst("(?<=.{12}).*", ""),
              MoveText.slots(part),
              Sizes.text(part.path("bytes").asLong()),
              move.at("/from/name").asText(),
              part.at("/to/name").asText(),
              state + (waitsFor.isEmpty() ? "" : " (" + waitsFor + ")"),
              part.path("oldCopies")
                  .valueStream()
                  .map(JsonNode::asText)
                  .collect(Collectors.joining(", ")));
        }
      }
      return table;
    }
  }

  @Command(
      name = "watch",
      description = "Follow a move to its end, with the exit code of 'data move'.")
  static final class Watch implements Callable<Integer> {
    @Mixin private final ApiClientOptions options = new ApiClientOptions();
    @Spec private CommandSpec spec = CommandSpec.create();

    @Parameters(paramLabel = "MOVE", description = MOVE_HELP)
    String move = "";

    @Override
    public Integer call() throws InterruptedException {
      try (ApiClient api = options.connect()) {
        return reportResult(
            spec, options, new MoveClient(api, Terminal.textWriter(spec)).follow(move));
      }
    }
  }

  @Command(name = "cancel", description = "Abort a move. What has not moved yet stays where it is.")
  static final class Cancel implements Callable<Integer> {
    @Mixin private final ApiClientOptions options = new ApiClientOptions();
    @Mixin private final Consent consent = new Consent();
    @Spec private CommandSpec spec = CommandSpec.create();

    @Parameters(paramLabel = "MOVE", description = MOVE_HELP)
    String move = "";

    @Override
    public Integer call() throws InterruptedException {
      try (ApiClient api = options.connect()) {
        MoveClient moves = new MoveClient(api, Terminal.textWriter(spec));
        JsonNode found = moves.get(move);
        String id = found.path("id").asText();
        if (!consent.confirm(
            "cancel the move " + id + " from " + found.at("/from/name").asText())) {
          return 0;
        }
        api.post(
            "/skep/v1/nodes/" + found.at("/from/id").asText() + "/moves/" + id + "/cancel",
            PlainJson.MAPPER.createObjectNode());
        options.print(spec, moves.get(id), out -> out.println("Move " + id + " is cancelled."));
        return 0;
      }
    }
  }
}
