package io.skep.cli.audit;

import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.client.DockerEnvironment;
import io.skep.cli.client.PastMoment;
import java.io.IOException;
import java.time.Clock;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code skep at}: runs a command that sees the swarm as it was. */
@Command(
    name = "at",
    description = {
      "Run a docker or skep command against a past state of the swarm.",
      "  skep at '10 minutes ago' docker service ps web"
    })
public final class AtCommand implements Callable<Integer> {
  @Mixin private final ApiClientOptions apiClientOptions = new ApiClientOptions();

  @Parameters(index = "0", paramLabel = "WHEN", description = PastMoment.FORMS)
  String when = "";

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "COMMAND",
      description = "the command to run, with its arguments")
  List<String> command = List.of();

  private final Clock clock = Clock.system(ZoneId.systemDefault());

  @Override
  public Integer call() throws InterruptedException {
    String moment = PastMoment.of(when, clock);
    try (DockerEnvironment docker =
        new DockerEnvironment(apiClientOptions.endpoint(), Map.of(PastMoment.HEADER, moment))) {
      List<String> words =
          command.getFirst().equals("--") ? command.subList(1, command.size()) : command;
      ProcessBuilder process = new ProcessBuilder(words).inheritIO();
      docker.applyTo(process);
      process.environment().put(PastMoment.VARIABLE, moment);
      return process.start().waitFor();
    } catch (IOException e) {
      throw new CommandFailed(String.valueOf(e.getMessage()));
    }
  }
}
