package io.skep.cli.doctor;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.output.Table;
import io.skep.model.json.PlainJson;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code skep doctor}: runs a node's diagnostic checks, and can write a support bundle. */
@Command(
    name = "doctor",
    description = {
      "Check engine, kernel, ports, clocks, disks, certificates, quorum and versions.",
      "Each finding says how to fix it. The exit code is 1 if a check reports an error."
    })
public final class DoctorCommand implements Callable<Integer> {
  @Mixin private final ApiClientOptions options = new ApiClientOptions();

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--bundle",
      paramLabel = "FILE",
      description = "also write a support bundle, a zip file that contains no secrets")
  @Nullable Path bundle;

  @Override
  public Integer call() {
    try (ApiClient api = options.connect()) {
      ObjectNode report = examine(api);
      options.print(
          spec, report, Table.of(report.path("checks"), "check", "status", "detail")::print);
      if (bundle != null) {
        SupportBundle.write(bundle, api, report);
      }
      return report.path("checks").findValuesAsText("status").contains("error") ? 1 : 0;
    }
  }

  private static ObjectNode examine(ApiClient api) {
    ObjectNode report = PlainJson.MAPPER.createObjectNode();
    try {
      report.setAll((ObjectNode) api.get("/skep/v1/doctor"));
    } catch (CommandFailed e) {
      addCheck(
          report,
          "daemon",
          "error",
          e.getMessage()
              + switch (e.status()) { // the HTTP status; 0 without a response
                case 0 ->
                    " See \"systemctl status skep\" and \"skep config check\"; users need the group skep.";
                case 403 -> ". For your own services, use \"skep health --services\".";
                case 404 ->
                    ": this is a Docker Engine or an older Skep. Check --host and DOCKER_HOST.";
                default -> "";
              });
    }
    if (report.path("manager").asBoolean()) {
      examineNetwork(api, report);
    }
    return report;
  }

  private static void examineNetwork(ApiClient api, ObjectNode report) {
    try {
      JsonNode found = api.get("/skep/v1/networks/check");
      found.path("faults").forEach(each -> addCheck(report, "network", "error", describe(each)));
      found
          .path("unchecked")
          .forEach(each -> addCheck(report, "network", "warning", describe(each)));
      if (found.path("faults").isEmpty() && found.path("unchecked").isEmpty()) {
        addCheck(report, "network", "ok", "containers on all nodes reach each other");
      }
      found
          // Networks that work, but whose gateway is on the host itself, as in Skep 0.2.0.
          .path("oldLayout")
          .forEach(each -> addCheck(report, "layout", "warning", describe(each)));
    } catch (CommandFailed e) {
      addCheck(report, "network", "warning", "not checked: " + e.getMessage());
    }
  }

  private static String describe(JsonNode finding) {
    return "%s%s: %s: %s"
        .formatted(
            finding.path("from").asText(),
            finding.has("to") ? " to " + finding.path("to").asText() : "",
            finding.path("problem").asText(),
            finding.path("remedy").asText());
  }

  private static void addCheck(ObjectNode report, String check, String status, String detail) {
    report
        .withArray("checks")
        .addObject()
        .put("check", check)
        .put("status", status)
        .put("detail", detail);
  }
}
