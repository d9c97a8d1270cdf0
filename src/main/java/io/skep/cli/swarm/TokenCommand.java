package io.skep.cli.swarm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.Lifetime;
import io.skep.cli.consent.Consent;
import io.skep.model.UrlText;
import io.skep.model.json.PlainJson;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code skep token}: manages join tokens that expire. */
@Command(
    name = "token",
    description = "Manage join tokens that expire and admit a limited number of hosts.",
    subcommands = {TokenCommand.Create.class, TokenCommand.Ls.class, TokenCommand.Rm.class})
public final class TokenCommand {
  private static final String PATH = "/skep/v1/tokens";

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "show this help")
  boolean help;

  @Command(
      name = "create",
      description = "Create a join token and print it. It cannot be shown again.")
  static final class Create implements Callable<Integer> {
    @Mixin private final ApiClientOptions apiClientOptions = new ApiClientOptions();

    @Option(
        names = "--role",
        paramLabel = "ROLE",
        description = "worker or manager (default: ${DEFAULT-VALUE})")
    String role = "worker";

    @Option(
        names = "--ttl",
        paramLabel = "TIME",
        description = "how long it is valid, such as 30m, 1h, 7d (default: ${DEFAULT-VALUE})")
    String ttl = "1h";

    @Option(
        names = "--uses",
        paramLabel = "N",
        description = "how many hosts may join with it (default: ${DEFAULT-VALUE})")
    long uses = 1;

    @Spec private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
      ObjectNode body = PlainJson.MAPPER.createObjectNode();
      body.put("role", role)
          .put("ttlSeconds", Lifetime.parse("ttl", ttl).toSeconds())
          .put("uses", uses);
      try (ApiClient apiClient = apiClientOptions.connect();
          Response response = apiClient.send(Request.Method.POST, PATH, body.toString())) {
        JsonNode token = PlainJson.MAPPER.readTree(response.getBody());
        print(spec, apiClientOptions.json ? token.toPrettyString() : token.path("token").asText());
        return 0;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  @Command(
      name = "ls",
      description = "List the tokens from 'skep token create', without their secret values.")
  static final class Ls implements Callable<Integer> {
    private static final String ROW = "%-26s %-8s %-6s %-21s %s%n";

    @Mixin private final ApiClientOptions apiClientOptions = new ApiClientOptions();
    @Spec private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
      try (ApiClient apiClient = apiClientOptions.connect()) {
        JsonNode response = apiClient.get(PATH);
        if (apiClientOptions.json) {
          print(spec, response.toPrettyString());
          return 0;
        }
        PrintWriter out = spec.commandLine().getOut();
        out.printf(ROW, "ID", "ROLE", "USED", "EXPIRES", "OPEN");
        for (JsonNode token : response.path("tokens")) {
          out.printf(
              ROW,
              token.path("id").asText(),
              token.path("role").asText(),
              token.path("usedBy").size() + "/" + token.path("uses").asText(),
              truncateToSeconds(token.path("expiresAt").asText()),
              token.path("open").asBoolean() ? "yes" : "no"); // neither expired nor used up
        }
        out.flush();
        return 0;
      }
    }

    private static String truncateToSeconds(String time) {
      return time.length() > 19 ? time.substring(0, 19) + "Z" : time;
    }
  }

  @Command(name = "rm", description = "Revoke a join token. Nodes that joined with it stay.")
  static final class Rm implements Callable<Integer> {
    @Mixin private final ApiClientOptions apiClientOptions = new ApiClientOptions();
    @Mixin private final Consent consent = new Consent(); // --yes, --dry-run and the prompt

    @Parameters(paramLabel = "ID", description = "the ID that 'skep token ls' shows")
    String id = "";

    @Spec private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
      if (!consent.confirm("revoke the join token " + id)) {
        return 0;
      }
      try (ApiClient apiClient = apiClientOptions.connect();
          Response response =
              apiClient.send(Request.Method.DELETE, PATH + "/" + UrlText.encode(id), "")) {
        print(
            spec,
            apiClientOptions.json
                ? PlainJson.MAPPER.createObjectNode().put("id", id).toString()
                : id);
        return response.getStatusCode() < 300 ? 0 : 1;
      }
    }
  }

  private static void print(CommandSpec spec, String line) {
    PrintWriter out = spec.commandLine().getOut();
    out.println(line);
    out.flush();
  }
}
