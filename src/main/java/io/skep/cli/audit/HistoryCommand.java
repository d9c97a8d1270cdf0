package io.skep.cli.audit;

import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.output.EventLine;
import io.skep.cli.output.RevealOption;
import io.skep.model.UrlText;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code skep history}: shows what happened to one object. */
@Command(
    name = "history",
    description = {
      "Show what happened to a service, task, node, network, secret, config, volume or swarm.",
      "For a service's tasks, and for moves and restores of its data, use 'skep log --service'."
    })
public final class HistoryCommand implements Callable<Integer> {
  @Mixin private final ApiClientOptions apiClientOptions = new ApiClientOptions();
  @Mixin private final RevealOption reveal = new RevealOption();

  @Parameters(index = "0", paramLabel = "KIND", description = "the kind of object, such as service")
  String kind = "";

  @Parameters(
      index = "1",
      paramLabel = "NAME",
      defaultValue = "swarm",
      description = "the object's name or ID, also if it was removed")
  String name = "";

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() {
    try (ApiClient apiClient = apiClientOptions.connect()) {
      String path = "/skep/v1/history/" + UrlText.encode(kind) + "/" + UrlText.encode(name);
      PrintWriter out = spec.commandLine().getOut();
      if (apiClientOptions.json) {
        apiClient.print(reveal.applyTo(path), out);
      } else {
        apiClient.forEach(reveal.applyTo(path), event -> out.println(EventLine.of(event)));
      }
      out.flush();
      apiClient.printReusedNameHint(name, spec.commandLine().getErr());
      return 0;
    }
  }
}
