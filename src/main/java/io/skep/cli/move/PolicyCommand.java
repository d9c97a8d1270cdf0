package io.skep.cli.move;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.consent.Consent;
import io.skep.model.json.PlainJson;
import io.skep.model.spec.DataPolicy;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code skep data policy}: how long a task waits by default for the node with its volumes. */
@Command(
    name = "policy",
    description =
        "Show or set how long tasks wait for their data if their service has no policy of its own.")
final class PolicyCommand implements Runnable {
  @Mixin private final ApiClientOptions options = new ApiClientOptions();
  @Mixin private final Consent consent = new Consent();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      paramLabel = "POLICY",
      arity = "0..1",
      description = "never, or a duration such as 5m")
  @Nullable String policy;

  @Override
  public void run() {
    String newPolicy = policy;
    Optional.ofNullable(newPolicy)
        .flatMap(DataPolicy::validateDefault)
        .ifPresent(
            error -> {
              throw new CommandFailed(error);
            });
    try (ApiClient api = options.connect()) {
      if (newPolicy != null) {
        String effect =
            newPolicy.equals("never")
                ? "wait for their data without a time limit"
                : "start without their data if their node is drained, or down for " + newPolicy;
        if (!consent.confirm("let the tasks of services without a policy of their own " + effect)) {
          return;
        }
        JsonNode swarm = api.get("/swarm");
        ObjectNode changed = swarm.path("Spec").deepCopy();
        changed.withObjectProperty("Labels").put(DataPolicy.LABEL, newPolicy);
        api.post("/swarm/update?version=" + swarm.at("/Version/Index").asLong(), changed);
      }
      String current = api.get("/skep/v1/data").path("defaultPolicy").asText();
      options.print(
          spec,
          PlainJson.MAPPER.createObjectNode().put("defaultPolicy", current),
          out -> out.println(current));
    }
  }
}
