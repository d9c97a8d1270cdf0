package io.skep.cli.move;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.consent.Consent;
import io.skep.cli.consent.Consent.WhenScripted;
import io.skep.model.UrlText;
import io.skep.model.display.PlainText;
import io.skep.model.json.PlainJson;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code skep data} subcommands for a slot (replica) that has lost its local volumes. */
final class RepairCommands {
  private static final Pattern SLOT = Pattern.compile("(.+)\\.(\\d{1,9})");

  private RepairCommands() {}

  /** The options and the flow that the subcommands share. */
  static final class Repair {
    @Mixin private final ApiClientOptions options = new ApiClientOptions();
    @Mixin private final Consent consent = new Consent();

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec = CommandSpec.create();

    /** Prints the effects of an action, and executes it if confirmed. {@code to} is a node. */
    void run(String action, String slotOrService, @Nullable String to, String question) {
      ObjectNode body = PlainJson.MAPPER.createObjectNode();
      Matcher slot = SLOT.matcher(slotOrService);
      String service = slot.matches() ? slot.group(1) : slotOrService;
      if (slot.matches() && !action.equals("accept")) {
        body.put("slot", Long.parseLong(slot.group(2)));
      }
      Optional.ofNullable(to).ifPresent(node -> body.put("to", node));
      String path = "/skep/v1/services/" + UrlText.encode(service) + "/data/" + action;
      try (ApiClient api = options.connect()) {
        JsonNode plan = api.post(path + "?dryRun=true", body);
        plan.path("effects")
            .forEach(effect -> consent.previewWriter().println(PlainText.line(effect.asText())));
        if (plan.path("effects").isEmpty()) {
          options.print(
              spec, plan, out -> out.println(PlainText.line(service + " has no loss to accept.")));
        } else if (consent.isConfirmed(question, WhenScripted.ASKS_OR_FAILS)) {
          options.print(
              spec,
              api.post(path, body),
              out ->
                  out.println(
                      PlainText.line("Recorded. To see how the service is: skep why " + service)));
        } else {
          options.print(spec, plan, _ -> {});
        }
      }
    }
  }

  @Command(
      name = "start-empty",
      description = "Let a slot that waits for its data start without them.")
  static final class StartEmpty implements Runnable {
    @Mixin private final Repair repair = new Repair();

    @Parameters(
        paramLabel = "SLOT",
        description = "such as db.1, or a service for all its waiting slots")
    String slot = "";

    @Override
    public void run() {
      repair.run("start-empty", slot, null, "Start without the data?");
    }
  }

  @Command(
      name = "return",
      description =
          "Restart a slot with an older copy of its data. What it has written since stays behind.")
  static final class Return implements Runnable {
    @Mixin private final Repair repair = new Repair();

    @Parameters(paramLabel = "SLOT", description = "such as db.1, or a service with one slot")
    String slot = "";

    @Option(
        names = "--to",
        paramLabel = "NODE",
        description = "the node that has the copy, if several have one")
    @Nullable String to;

    @Override
    public void run() {
      repair.run("return", slot, to, "Return?");
    }
  }

  @Command(
      name = "accept",
      description = "Accept that a service has left or lost data, so that it can be healthy again.")
  static final class Accept implements Runnable {
    @Mixin private final Repair repair = new Repair();

    @Parameters(paramLabel = "SERVICE", description = "its name or ID")
    String service = "";

    @Override
    public void run() {
      repair.run("accept", service, null, "Accept the loss?");
    }
  }
}
