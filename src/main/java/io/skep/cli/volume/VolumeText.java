package io.skep.cli.volume;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.output.Table;
import io.skep.cli.output.TimeText;
import io.skep.model.display.PlainText;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Prints the output of the {@code skep volume} commands. */
final class VolumeText {
  private VolumeText() {}

  /** Prints the volumes as a table, and below it their problems, which are too long for a cell. */
  static void printList(PrintWriter out, JsonNode volumes) {
    Table table = new Table("NAME", "GROUP", "DRIVER", "ACCESS", "AVAILABILITY", "STATE", "NODES");
    List<String> problems = new ArrayList<>();
    for (JsonNode volume : volumes) {
      String name = volume.path("name").asText();
      table.add(
          name,
          PlainText.line(volume.path("group").asText()),
          PlainText.line(volume.path("driver").asText()),
          volume.path("scope").asText() + "/" + volume.path("sharing").asText(),
          volume.path("availability").asText(),
          volume.path("state").asText(),
          volume
              .path("nodes")
              .valueStream()
              .map(VolumeText::describeNode)
              .collect(Collectors.joining(", ")));
      volume
          .path("problems")
          .forEach(
              each ->
                  problems.add(
                      name + ": " + PlainText.line(TimeText.localizeTimes(each.asText()))));
    }
    table.print(out);
    if (!problems.isEmpty()) {
      out.println();
      problems.forEach(out::println);
    }
  }

  private static String describeNode(JsonNode node) {
    String tasks = String.join(" ", node.path("tasks").findValuesAsText("name"));
    return "%s (%s%s)"
        .formatted(
            PlainText.line(node.path("name").asText()),
            // "presumed": the attachment is only assumed, because the log may have lost events.
            node.path("presumed").asBoolean() ? "presumed" : node.path("phase").asText(),
            tasks.isEmpty() ? "" : ": " + tasks);
  }

  static void printReleased(PrintWriter out, JsonNode response) {
    out.println(
        "Released volume "
            + response.path("name").asText()
            + " from "
            + PlainText.line(String.join(", ", response.path("nodes").findValuesAsText("name")))
            + ".");
  }
}
