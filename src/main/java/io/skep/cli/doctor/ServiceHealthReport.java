package io.skep.cli.doctor;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.output.Table;
import io.skep.cli.output.TimeText;
import io.skep.model.UrlText;
import io.skep.model.json.PlainJson;
import java.io.PrintWriter;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The health of services as a manager reports it, for {@code skep health SERVICE}. */
record ServiceHealthReport(ArrayNode services) {
  /** Fetches the named services, or else all that the user may read. The worst come first. */
  static ServiceHealthReport of(ApiClient api, List<String> names) {
    Stream<JsonNode> found =
        names.isEmpty()
            ? api.get("/skep/v1/overview")
                .path("rows")
                .valueStream()
                .filter(row -> row.path("kind").asText().equals("service"))
            : names.stream()
                .map(name -> api.get("/skep/v1/services/" + UrlText.encode(name) + "/health"));
    ArrayNode services = PlainJson.MAPPER.createArrayNode();
    found
        .sorted(
            Comparator.comparingInt((JsonNode each) -> each.at("/health/rank").asInt())
                .thenComparing(each -> each.path("name").asText()))
        .forEach(
            each -> {
              if (!each.has("health")) {
                throw new CommandFailed(
                    "this daemon does not report the health of services: upgrade it", 501);
              }
              services.add(each.<ObjectNode>deepCopy().retain("id", "name", "health"));
            });
    return new ServiceHealthReport(services);
  }

  boolean hasUnhealthy() {
    return services
        .valueStream()
        .anyMatch(
            each -> Set.of("failing", "degraded").contains(each.at("/health/state").asText()));
  }

  void print(PrintWriter out, ApiClient api, boolean asSentence) {
    if (asSentence) {
      out.println(TimeText.localizeTimes(HealthPrinter.describeHealth(services.get(0))));
    } else {
      printTable(out);
    }
    if (hasUnhealthy()) {
      new HealthPrinter(out, api).printNextSteps("service", services.get(0));
    }
  }

  private void printTable(PrintWriter out) {
    Table table = new Table("SERVICE", "HEALTH", "REASON");
    services.forEach(
        each ->
            table.add(
                each.path("name").asText(),
                each.at("/health/state").asText(),
                TimeText.localizeTimes(each.at("/health/reason").asText())));
    table.print(out);
  }
}
