package io.skep.cli.audit;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.client.PastMoment;
import io.skep.files.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.ZoneId;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * {@code skep at}: runs a command that sees the swarm as it was.
 *
 * <p>The {@code docker} command and the Docker SDKs send the headers that their configuration
 * names, so the command gets a copy of the user's configuration with one more.
 */
@Command(
    name = "at",
    description = {
      "Run a docker or skep command against a past state of the swarm.",
      "  skep at '10 minutes ago' docker service ps web"
    })
public final class AtCommand implements Callable<Integer> {
  private static final String CONFIGURATION = "config.json";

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
  public Integer call() throws IOException, InterruptedException {
    Map<String, String> own = System.getenv();
    String moment = PastMoment.of(when, clock);
    Path folder = Files.createTempDirectory("skep-at");
    try {
      configure(folder, configuration(own), moment);
      List<String> words =
          command.getFirst().equals("--") ? command.subList(1, command.size()) : command;
      ProcessBuilder process = new ProcessBuilder(words).inheritIO();
      Map<String, String> environment = process.environment();
      environment.put(PastMoment.VARIABLE, moment);
      environment.put("DOCKER_CONFIG", folder.toString());
      environment.put("DOCKER_HOST", apiClientOptions.uri(own).toString());
      environment.remove("DOCKER_CONTEXT");
      return started(process).waitFor();
    } finally {
      delete(folder);
    }
  }

  private static Process started(ProcessBuilder process) {
    try {
      return process.start();
    } catch (IOException e) {
      throw new CommandFailed(String.valueOf(e.getMessage()));
    }
  }

  private static Path configuration(Map<String, String> environment) {
    String named = environment.getOrDefault("DOCKER_CONFIG", "");
    return named.isEmpty()
        ? Path.of(environment.getOrDefault("HOME", "/root"), ".docker")
        : Path.of(named);
  }

  /** Fills a folder with links to the user's files and a changed copy of the main one. */
  public static void configure(Path folder, Path users, String moment) throws IOException {
    ObjectNode settings = ApiClient.JSON.createObjectNode();
    if (Files.isDirectory(users)) {
      try (Stream<Path> files = Files.list(users)) {
        for (Path file : files.toList()) {
          String name = file.getFileName().toString();
          if (name.equals(CONFIGURATION)) {
            settings = read(file);
          } else {
            Files.createSymbolicLink(folder.resolve(name), file.toAbsolutePath());
          }
        }
      }
    }
    settings.withObject("/HttpHeaders").put(PastMoment.HEADER, moment);
    Files.writeString(folder.resolve(CONFIGURATION), settings.toString());
  }

  private static ObjectNode read(Path file) throws IOException {
    try {
      JsonNode settings = ApiClient.JSON.readTree(TextFile.read(file));
      return settings instanceof ObjectNode object ? object : ApiClient.JSON.createObjectNode();
    } catch (JsonProcessingException e) {
      throw new CommandFailed(file + " is not JSON: " + e.getOriginalMessage());
    }
  }

  private static void delete(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file); // Links are deleted, not what they lead to.
      }
    }
    Files.delete(folder);
  }
}
