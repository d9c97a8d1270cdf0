package io.skep.cli.subscription;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.client.Lifetime;
import io.skep.cli.client.PastMoment;
import io.skep.external.files.TextFile;
import io.skep.model.json.PlainJson;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.ZoneId;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code skep subscription create}: creates a named subscription to the swarm's events. */
@Command(
    name = "create",
    description = {
      "Create a subscription.",
      "With --webhook, the secret that signs the events is printed. It cannot be shown again."
    })
final class SubscriptionCreateCommand implements Callable<Integer> {
  @Mixin private final ApiClientOptions apiClientOptions = new ApiClientOptions();

  @Parameters(
      paramLabel = "NAME",
      description =
          "the name of the subscription: 1 to 64 letters, digits, underscores, dots or hyphens")
  String name = "";

  @Option(names = "--service", paramLabel = "NAME", description = "only this service and its tasks")
  @Nullable String service;

  @Option(
      names = "--principal",
      paramLabel = "WHO",
      description = "only the events of this user, node or component of Skep")
  @Nullable String principal;

  @Option(
      names = "--type",
      paramLabel = "TYPE",
      description =
          "only this kind of object (node) or type of event (service-created); may be repeated")
  List<String> types = List.of();

  @Option(
      names = "--commands",
      description = "only the commands of users, without their consequences")
  boolean commandsOnly;

  @Option(
      names = "--after",
      paramLabel = "WHEN",
      description =
          "begin after this point in time: "
              + PastMoment.FORMATS_HELP
              + "; 0 for the whole log (default: now)")
  @Nullable String after;

  @Option(names = "--webhook", paramLabel = "URL", description = "send the events to this URL")
  @Nullable String webhook;

  @Option(
      names = "--retry",
      paramLabel = "TIME",
      description = "how long a failed delivery is retried (default: 1h)")
  @Nullable String retry;

  @Option(
      names = "--secret-file",
      paramLabel = "FILE",
      description =
          "a file with the signing secret: whsec_ followed by base64 (default: a new secret)")
  @Nullable Path secretFile;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() {
    try (ApiClient apiClient = apiClientOptions.connect();
        Response response =
            apiClient.send(Request.Method.POST, SubscriptionCommand.PATH, body().toString())) {
      JsonNode subscription = PlainJson.MAPPER.readTree(response.getBody());
      PrintWriter out = spec.commandLine().getOut();
      out.println(
          apiClientOptions.json
              ? subscription.toPrettyString()
              : subscription.path("secret").asText(name));
      out.flush();
      return 0;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private ObjectNode body() {
    ObjectNode body = PlainJson.MAPPER.createObjectNode().put("name", name);
    putIfSet(body, "service", service);
    putIfSet(body, "principal", principal);
    if (!types.isEmpty()) {
      types.forEach(body.putArray("types")::add);
    }
    if (commandsOnly) {
      body.put("commands", true);
    }
    if (after != null) {
      String moment = PastMoment.endOf(after, Clock.system(ZoneId.systemDefault()));
      if (moment.matches("\\d+")) { // an event's index; otherwise a timestamp
        body.put("after", Long.parseLong(moment));
      } else {
        body.put("after", moment);
      }
    }
    if (webhook == null) {
      if (retry != null || secretFile != null) {
        throw new CommandFailed("--retry and --secret-file need --webhook");
      }
      return body;
    }
    ObjectNode target = body.putObject("webhook").put("url", webhook);
    if (retry != null) {
      target.put("retrySeconds", Lifetime.parse("retry", retry).toSeconds());
    }
    putIfSet(target, "secret", secretFile == null ? null : readSecret(secretFile));
    return body;
  }

  private static void putIfSet(ObjectNode json, String field, @Nullable String value) {
    if (value != null) {
      json.put(field, value);
    }
  }

  private static String readSecret(Path file) {
    try {
      String secret = TextFile.trimmed(TextFile.read(file));
      if (secret.isEmpty()) {
        throw new CommandFailed("secret-file: " + file + " is empty (expected: whsec_...)");
      }
      return secret;
    } catch (IOException e) {
      throw new CommandFailed("secret-file: " + e.getMessage());
    }
  }
}
