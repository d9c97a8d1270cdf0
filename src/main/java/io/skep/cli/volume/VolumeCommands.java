package io.skep.cli.volume;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.consent.Consent;
import io.skep.model.UrlText;
import io.skep.model.json.PlainJson;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code skep volume}: the operations on cluster volumes that Docker's CLI does not have. */
@Command(
    name = "volume",
    description = "List cluster volumes with their problems, and release them from lost nodes.",
    subcommands = {VolumeCommands.Ls.class, VolumeCommands.Release.class})
public final class VolumeCommands {
  private static final String PATH = "/skep/v1/volumes";

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "show this help")
  boolean help;

  @Command(
      name = "ls",
      description = "List the cluster volumes with their nodes, tasks and problems.")
  static final class Ls implements Callable<Integer> {
    @Mixin private final ApiClientOptions apiClientOptions = new ApiClientOptions();
    @Spec private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
      try (ApiClient apiClient = apiClientOptions.connect()) {
        JsonNode response = apiClient.get(PATH);
        apiClientOptions.print(
            spec, response, out -> VolumeText.printList(out, response.path("volumes")));
        return 0;
      }
    }
  }

  @Command(
      name = "release",
      description = {
        "Force a cluster volume off a node that cannot release it, so that another node can use it.",
        "Make sure first that the node is off: if it still writes, the data may be damaged."
      })
  static final class Release implements Callable<Integer> {
    @Mixin private final ApiClientOptions apiClientOptions = new ApiClientOptions();
    @Mixin private final Consent consent = new Consent();

    @Parameters(index = "0", paramLabel = "VOLUME", description = "the volume's name or ID")
    String volume = "";

    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "NODE",
        description =
            "the host name or ID of the node, also of a removed one (default: all of the volume's nodes that are down or removed)")
    String node = "";

    @Option(
        names = "--without-driver",
        description =
            "count it as detached without asking its driver, after you have detached it at the storage")
    boolean withoutDriver;

    @Spec private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
      if (!consent.confirm(
          "take the volume %s from %s. If a node still writes to it, the data may be damaged"
              .formatted(volume, node.isEmpty() ? "its nodes that are down or removed" : node))) {
        return 0;
      }
      ObjectNode body =
          PlainJson.MAPPER.createObjectNode().put("node", node).put("withoutDriver", withoutDriver);
      try (ApiClient apiClient = apiClientOptions.connect()) {
        JsonNode response = apiClient.post(PATH + "/" + UrlText.encode(volume) + "/release", body);
        apiClientOptions.print(spec, response, out -> VolumeText.printReleased(out, response));
        return 0;
      }
    }
  }
}
