package io.skep.cli.subscription;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.consent.Consent;
import io.skep.cli.output.RevealOption;
import io.skep.cli.output.Table;
import io.skep.model.UrlText;
import io.skep.model.json.PlainJson;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code skep subscription}: manages named subscriptions to the swarm's events. */
@Command(
    name = "subscription",
    description = {
      "Manage subscriptions to events. The swarm remembers the position of each one.",
      "Read the events with 'skep subscription read', or have them sent to a webhook."
    },
    subcommands = {
      SubscriptionCreateCommand.class,
      SubscriptionCommand.Ls.class,
      SubscriptionCommand.Inspect.class,
      SubscriptionReadCommand.class,
      SubscriptionCommand.Ack.class,
      SubscriptionCommand.Redeliver.class,
      SubscriptionCommand.Rm.class
    })
public final class SubscriptionCommand {
  static final String PATH = "/skep/v1/subscriptions";

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "show this help")
  boolean help;

  @Command(name = "ls", description = "List subscriptions.")
  static final class Ls implements Callable<Integer> {
    @Mixin private final ApiClientOptions apiClientOptions = new ApiClientOptions();
    @Mixin private final RevealOption reveal = new RevealOption();
    @Spec private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
      try (ApiClient apiClient = apiClientOptions.connect()) {
        JsonNode response = apiClient.get(PATH);
        PrintWriter out = spec.commandLine().getOut();
        if (apiClientOptions.json) {
          out.println(response.toPrettyString());
        } else {
          Table table = new Table("NAME", "UP TO", "UNDELIVERED", "WEBHOOK", "STATE");
          for (JsonNode each : response.path("subscriptions")) {
            table.add(
                each.path("name").asText(),
                each.path("cursor").asText(),
                Integer.toString(each.path("undelivered").size()),
                reveal.masking().maskWebhook(each.path("webhook").path("url").asText("-")),
                each.has("stopped") ? "stopped: " + each.path("stopped").asText() : "active");
          }
          table.print(out);
        }
        out.flush();
        return 0;
      }
    }
  }

  @Command(
      name = "inspect",
      description = "Show a subscription and the events that could not be delivered, as JSON.")
  static final class Inspect implements Callable<Integer> {
    @Mixin private final ApiClientOptions apiClientOptions = new ApiClientOptions();

    @Parameters(paramLabel = "NAME", description = "the name or ID of the subscription")
    String name = "";

    @Spec private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
      try (ApiClient apiClient = apiClientOptions.connect()) {
        apiClient.print(path(name), spec.commandLine().getOut());
        return 0;
      }
    }
  }

  @Command(
      name = "ack",
      description = "Acknowledge all events up to an index; they are not returned again.")
  static final class Ack implements Callable<Integer> {
    @Mixin private final ApiClientOptions apiClientOptions = new ApiClientOptions();
    @Mixin private final Consent consent = new Consent();

    @Parameters(index = "0", paramLabel = "NAME", description = "the name of the subscription")
    String name = "";

    @Parameters(
        index = "1",
        paramLabel = "INDEX",
        description = "the index of the last event to acknowledge")
    long index;

    @Spec private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
      if (!consent.confirm("skip the events of the subscription " + name + " up to " + index)) {
        return 0;
      }
      return sendAndPrintName(
          spec, apiClientOptions, Request.Method.POST, path(name) + "/ack?index=" + index, name);
    }
  }

  @Command(
      name = "redeliver",
      description =
          "Send undelivered events to the webhook again, and resume delivery if it was stopped.")
  static final class Redeliver implements Callable<Integer> {
    @Mixin private final ApiClientOptions apiClientOptions = new ApiClientOptions();
    @Mixin private final Consent consent = new Consent();

    @Parameters(paramLabel = "NAME", description = "the name of the subscription")
    String name = "";

    @Spec private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
      if (!consent.confirm("send the undelivered events of " + name + " again")) {
        return 0;
      }
      return sendAndPrintName(
          spec, apiClientOptions, Request.Method.POST, path(name) + "/redeliver", name);
    }
  }

  @Command(name = "rm", description = "Remove a subscription.")
  static final class Rm implements Callable<Integer> {
    @Mixin private final ApiClientOptions apiClientOptions = new ApiClientOptions();
    @Mixin private final Consent consent = new Consent();

    @Parameters(paramLabel = "NAME", description = "the name or ID of the subscription")
    String name = "";

    @Spec private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
      if (!consent.confirm("remove the subscription " + name)) {
        return 0;
      }
      return sendAndPrintName(spec, apiClientOptions, Request.Method.DELETE, path(name), name);
    }
  }

  static String path(String name) {
    return PATH + "/" + UrlText.encode(name);
  }

  private static int sendAndPrintName(
      CommandSpec spec,
      ApiClientOptions apiClientOptions,
      Request.Method method,
      String path,
      String name) {
    try (ApiClient apiClient = apiClientOptions.connect()) {
      apiClient.send(method, path, "").close();
      print(
          spec,
          apiClientOptions.json
              ? PlainJson.MAPPER.createObjectNode().put("name", name).toString()
              : name);
      return 0;
    }
  }

  private static void print(CommandSpec spec, String line) {
    PrintWriter out = spec.commandLine().getOut();
    out.println(line);
    out.flush();
  }
}
