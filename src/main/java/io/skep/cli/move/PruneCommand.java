package io.skep.cli.move;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.consent.Consent;
import io.skep.model.display.PlainText;
import io.skep.model.json.PlainJson;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code skep data prune}: deletes old copies of local volumes that tasks have left behind. */
@Command(
    name = "prune",
    description = {
      "Remove the old copies of volumes whose current copy still exists.",
      "The exit code is 1 if a copy that the plan has named could not be removed."
    })
final class PruneCommand implements Runnable {
  private static final String PATH = "/skep/v1/data/prune";

  @Mixin private final ApiClientOptions options = new ApiClientOptions();
  @Mixin private final Consent consent = new Consent();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      paramLabel = "SERVICE",
      arity = "0..1",
      description = "only the old copies of this service")
  String service = "";

  @Override
  public void run() {
    try (ApiClient api = options.connect()) {
      ObjectNode body = PlainJson.MAPPER.createObjectNode().put("service", service);
      JsonNode plan = api.post(PATH + "?dryRun=true", body);
      ArrayNode toRemove = body.putArray("copies");
      for (JsonNode copy : plan.path("copies")) {
        consent.previewWriter().println(line(copy, isUnreachable(copy) ? "Forgets" : "Deletes"));
        if (!isKept(copy)) {
          toRemove.add(copy.at("/node/id").asText() + "/" + copy.path("name").asText());
        }
      }
      if (toRemove.isEmpty()) {
        options.print(spec, plan, out -> out.println("There is no old copy that can be removed."));
      } else if (consent.isConfirmed("Delete permanently?", Consent.WhenScripted.ASKS_OR_FAILS)) {
        JsonNode result = api.post(PATH, body);
        options.print(
            spec,
            result,
            out ->
                result
                    .path("copies")
                    .forEach(
                        copy ->
                            out.println(line(copy, isUnreachable(copy) ? "Forgot" : "Deleted"))));
        if (result.path("copies").valueStream().anyMatch(PruneCommand::isKept)) {
          throw new CommandFailed("not all copies were removed");
        }
      } else {
        options.print(spec, plan, _ -> {});
      }
    }
  }

  /** "kept" is the reason why the copy is not removed; empty if it is removed. */
  private static boolean isKept(JsonNode copy) {
    return !copy.path("kept").asText().isEmpty();
  }

  /** Whether the copy's node or files are gone, so that only its record is removed. */
  private static boolean isUnreachable(JsonNode copy) {
    return copy.at("/node/state").asText().equals("removed")
        || !copy.path("state").asText().matches("filled|empty|unknown");
  }

  private static String line(JsonNode copy, String verb) {
    String slots =
        copy.path("slots").valueStream().map(JsonNode::asText).collect(Collectors.joining(", "));
    String what = " volume " + VolumeList.describeCopy(copy) + ", an old copy of " + slots;
    return PlainText.line(
        isKept(copy)
            ? "Keeps" + what + ": " + copy.path("kept").asText()
            : verb
                + what
                + (copy.path("unique").asBoolean() && !isUnreachable(copy)
                    ? ". WARNING: it may have data that the current copy lacks"
                    : ""));
  }
}
