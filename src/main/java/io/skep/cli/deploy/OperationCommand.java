package io.skep.cli.deploy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.ServiceNames;
import io.skep.cli.client.ServiceNames.SelectedService;
import io.skep.cli.consent.Consent;
import io.skep.cli.output.RevealOption;
import io.skep.model.UrlText;
import io.skep.model.json.PlainJson;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code skep stop}, {@code start} and {@code restart}, each run as one deployment per stack. */
public abstract class OperationCommand implements Callable<Integer> {
  private static final String EXIT_CODES =
      "Exit code: 0 done, 1 refused, 4 failed or not confirmed by a node, 5 outcome unknown.";

  @Mixin private final ApiClientOptions api = new ApiClientOptions();
  @Mixin private final Consent consent = new Consent(); // --dry-run and --yes
  @Mixin private final ServiceNames names = new ServiceNames();
  @Mixin private final RolloutOptions rollout = new RolloutOptions();

  @Spec private CommandSpec spec = CommandSpec.create();

  private OperationCommand() {}

  @Command(
      name = "stop",
      description = {
        "Stop stacks or services in the reverse order of depends_on, and keep their data.",
        "Without a name, stop the daemon that 'skep quickstart' started.",
        EXIT_CODES
      })
  public static final class Stop extends OperationCommand {}

  @Command(
      name = "start",
      description = {"Start stopped stacks or services in the order of depends_on.", EXIT_CODES})
  public static final class Start extends OperationCommand {}

  @Command(
      name = "restart",
      description = {
        "Restart stacks or services in the order of depends_on, with the same images.",
        EXIT_CODES
      })
  public static final class Restart extends OperationCommand {}

  @Override
  public Integer call() {
    Map<String, List<SelectedService>> stacks;
    try (ApiClient client = api.connect()) {
      stacks =
          names.resolve(client).stream()
              .collect(
                  Collectors.groupingBy(
                      SelectedService::stack, LinkedHashMap::new, Collectors.toList()));
    }
    int worstExitCode = 0;
    for (var each : stacks.entrySet()) {
      worstExitCode = Math.max(worstExitCode, run(each.getKey(), each.getValue()));
    }
    return worstExitCode;
  }

  private int run(String stack, List<SelectedService> services) {
    ObjectNode body = PlainJson.MAPPER.createObjectNode();
    if (services.stream().allMatch(SelectedService::isNamed)) { // by name, not as a whole stack
      services.stream().map(SelectedService::name).forEach(body.putArray("services")::add);
    }
    String path = "/skep/v1/stacks/" + UrlText.encode(stack) + "/" + spec.name();
    return rollout.run(
        spec, api, new RevealOption(), new RolloutOptions.Target(stack, path), body, consent);
  }
}
