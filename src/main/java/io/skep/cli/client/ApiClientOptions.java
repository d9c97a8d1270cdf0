package io.skep.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** The options shared by all commands that connect to the Skep daemon. */
public final class ApiClientOptions {

  @Option(
      names = {"-H", "--host"},
      paramLabel = "URI",
      description =
          "the daemon's address: unix://, tcp:// or ssh:// (default: SKEP_HOST, else DOCKER_HOST,"
              + " else the Docker context, else unix://"
              + Endpoint.DEFAULT_SOCKET
              + ")")
  @Nullable String host;

  @Option(
      names = "--context",
      paramLabel = "NAME",
      description =
          "the Docker context with that address (default: DOCKER_CONTEXT, else x-skep-context of"
              + " compose.yaml, else the current one)")
  @Nullable String context;

  @Option(names = "--json", description = "print JSON")
  public boolean json;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "show this help")
  boolean help;

  /** Cached per choice, because one parser may run several commands with different options. */
  private final Map<EndpointChoice, Endpoint> endpoints = new ConcurrentHashMap<>();

  /** The Docker context that the command's Compose files name; null if it reads no such files. */
  private @Nullable String composeContext;

  private boolean allowFailover = true;

  /** Returns the daemon's endpoint. All clients of a command share it and its SSH connection. */
  public Endpoint endpoint() {
    return endpoints.computeIfAbsent(choice(), EndpointChoice::resolve);
  }

  /** Selects this host's daemon, for a command that also uses this host's files or engine. */
  public Endpoint localEndpoint() {
    endpoints.put(choice(), choice().resolveLocal());
    return endpoint();
  }

  /** Disables failover among the hosts that a context lists, for a command about one node. */
  public ApiClientOptions withoutFailover() {
    allowFailover = false;
    return this;
  }

  /** Uses the context that the Compose files name ("" for none); fails if another is selected. */
  public void useContextOfFiles(String name) {
    Optional<String> directoryContext = contextName();
    composeContext = name;
    if (!name.isEmpty()) {
      choice().requireProjectContext();
    } else if (!contextName().equals(directoryContext)) {
      throw new CommandFailed(
          "this directory is for the context %s, but the files have no %s (expected: that key, or --context)"
              .formatted(directoryContext.orElse(""), ProjectContext.KEY));
    }
  }

  /** Returns the selected Docker context; empty if there is none or an address was given. */
  public Optional<String> contextName() {
    return choice().contextName();
  }

  /** Returns the context that {@code --context} or DOCKER_CONTEXT names; it may not exist. */
  public Optional<String> explicitContext() {
    String name = context == null || context.isEmpty() ? System.getenv("DOCKER_CONTEXT") : context;
    return name == null || name.isEmpty() ? Optional.empty() : Optional.of(name);
  }

  public boolean hasExplicitAddress() {
    return choice().address().isPresent();
  }

  private EndpointChoice choice() {
    Map<String, String> environment = System.getenv();
    String projectContext =
        composeContext != null
            ? composeContext
            : ProjectContext.in(Path.of("").toAbsolutePath())
                .filter(DockerConfig.of(environment)::hasContext)
                .orElse("");
    return new EndpointChoice(host, context, projectContext, allowFailover, environment);
  }

  public ApiClient connect() {
    return ApiClient.at(endpoint());
  }

  public ApiClient streamingClient() {
    return ApiClient.streaming(endpoint());
  }

  public void print(CommandSpec command, JsonNode result, Consumer<PrintWriter> text) {
    PrintWriter out = command.commandLine().getOut();
    if (json) {
      out.println(result.toPrettyString());
    } else {
      text.accept(out);
    }
    out.flush();
  }
}
