package io.skep.cli.move;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.output.Table;
import io.skep.model.UrlText;
import io.skep.model.display.PlainText;
import io.skep.model.display.Sizes;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Function;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code skep data volumes}: lists the local volumes of services, with the outdated copies that
 * were set aside. A volume's "users" are the service slots that mount it; its "policy" says when
 * they may start on another node without their data.
 */
@Command(
    name = "volumes",
    description =
        "List the local volumes of services, with their nodes, sizes, users, policies, last backups and old copies.")
final class VolumeList implements Runnable {
  @Mixin private final ApiClientOptions options = new ApiClientOptions();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      paramLabel = "SERVICE",
      arity = "0..1",
      description = "only the volumes of this service")
  String service = "";

  @Option(names = "--no-sizes", description = "do not have the nodes measure their volumes")
  boolean noSizes;

  @Override
  public void run() {
    try (ApiClient api = options.connect()) {
      JsonNode response =
          api.get("/skep/v1/data?sizes=" + !noSizes + "&service=" + UrlText.encode(service));
      options.print(spec, response, out -> print(out, response));
    }
  }

  private static void print(PrintWriter out, JsonNode response) {
    Table table =
        new Table("VOLUME", "NODE", "STATE", "SIZE", "USERS", "POLICY", "BACKUP", "OLD COPIES");
    for (JsonNode volume : response.path("volumes")) {
      table.add(
          volume.path("name").asText(),
          node(volume),
          volume.path("state").asText(),
          size(volume),
          joined(
              volume.path("users"),
              user ->
                  user.path("name").asText()
                      + (user.path("exists").asBoolean() ? "" : " (removed)")),
          volume.path("policy").asText(),
          backup(volume),
          joined(volume.path("oldCopies"), VolumeList::describeCopy));
    }
    table.print(out);
    for (JsonNode volume : response.path("volumes")) {
      if (!volume.path("problem").asText().isEmpty()) {
        out.println();
        out.println(PlainText.line(volume.path("problem").asText()));
        // the commands that would solve the problem
        volume.path("next").forEach(next -> out.println("  " + PlainText.line(next.asText())));
      }
    }
  }

  private static String backup(JsonNode volume) {
    if (!volume.has("lastBackup")) {
      return volume.path("needsBackup").asBoolean() ? "none" : "-";
    }
    Duration age =
        Duration.between(Instant.parse(volume.path("lastBackup").asText()), Instant.now());
    return (age.toHours() >= 48
            ? age.toDays() + " days"
            : age.toMinutes() >= 120 ? age.toHours() + " h" : Math.max(0, age.toMinutes()) + " min")
        + " ago";
  }

  private static String joined(JsonNode list, Function<JsonNode, String> text) {
    return list.valueStream().map(text).distinct().collect(Collectors.joining(", "));
  }

  /** Describes a copy of a volume: its name, its node, and its size or else its state. */
  static String describeCopy(JsonNode copy) {
    String state = copy.path("state").asText("unknown");
    return copy.path("name").asText()
        + " on "
        + node(copy)
        + (copy.has("bytes")
            ? " (" + size(copy) + ")"
            : state.matches("filled|unknown") ? "" : " (" + state + ")"); // filled: it has files
  }

  private static String node(JsonNode copy) {
    String state = copy.at("/node/state").asText();
    return copy.at("/node/name").asText() + (state.equals("ready") ? "" : " (" + state + ")");
  }

  private static String size(JsonNode copy) {
    return copy.has("bytes") ? Sizes.text(copy.path("bytes").asLong()) : "-";
  }
}
