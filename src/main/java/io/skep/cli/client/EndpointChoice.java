package io.skep.cli.client;

import com.github.dockerjava.transport.DockerHttpClient.Response;
import io.skep.model.Default;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Selects the Skep daemon with the precedence of the {@code docker} command: an option, a variable
 * with an address, DOCKER_CONTEXT, the current context. The context that the Compose files name
 * ({@code projectContext}; empty if none) ranks just above the current one. With {@code
 * allowFailover}, a context's other hosts are tried if its first is unreachable.
 */
record EndpointChoice(
    @Nullable String host,
    @Nullable String context,
    String projectContext,
    boolean allowFailover,
    Map<String, String> environment) {
  private static final String NO_CONTEXT = "default";
  private static final int PING_TIMEOUT_SECONDS = 5;

  EndpointChoice(@Nullable String host, @Nullable String context, Map<String, String> environment) {
    this(host, context, "", true, environment);
  }

  /** Returns the selected Docker context; empty if there is none or an address was given. */
  Optional<String> contextName() {
    if (context != null && !context.isEmpty()) {
      return Optional.of(context).filter(name -> !name.equals(NO_CONTEXT));
    }
    return address().isPresent() ? Optional.empty() : impliedContext();
  }

  /** Fails if the project's context is missing, or an option or variable names another one. */
  void requireProjectContext() {
    DockerConfig config = DockerConfig.of(environment);
    if (!config.hasContext(projectContext)) {
      throw new CommandFailed(
          "%s: %s (expected: a context that 'docker context ls' lists; skep setup --context %s USER@HOST creates it)"
              .formatted(ProjectContext.KEY, projectContext, projectContext));
    }
    Optional<String> explicit =
        context != null && !context.isEmpty()
            ? Optional.of(context)
            : address().or(() -> firstSetVariable("DOCKER_CONTEXT"));
    List<String> aliases = new ArrayList<>(List.of(projectContext, config.address(projectContext)));
    SwarmContext.find(config, projectContext) // a context of Skep's that lists several hosts
        .ifPresent(
            swarmContext ->
                swarmContext
                    .hosts()
                    .forEach(it -> aliases.add("ssh://" + it.address().userAndHost())));
    if (explicit.isPresent() && !aliases.contains(explicit.get())) {
      throw new CommandFailed(
          "nothing was changed: the files are for the context %s (%s), but an option or a variable names %s"
              .formatted(projectContext, ProjectContext.KEY, explicit.get()));
    }
  }

  /** Returns the daemon for a command that can run on any host. */
  Endpoint resolve() {
    return explicitEndpoint().or(this::ofCurrentContext).orElseGet(this::defaultEndpoint);
  }

  /** Like {@link #resolve}, but ignores the current context and refuses a remote host. */
  Endpoint resolveLocal() {
    Endpoint endpoint = explicitEndpoint().orElseGet(this::defaultEndpoint);
    if (!endpoint.isOnThisHost()) {
      throw new CommandFailed(
          "host: "
              + endpoint
              + " (expected: this host's daemon; run this command on the node itself)");
    }
    return endpoint;
  }

  private Endpoint defaultEndpoint() {
    return Endpoint.at(Endpoint.DEFAULT_SOCKET, environment);
  }

  private Optional<Endpoint> explicitEndpoint() {
    if (context != null && !context.isEmpty()) {
      if (host != null) {
        throw new CommandFailed("--host with --context (expected: one of them)");
      }
      if (!context.equals(NO_CONTEXT)) {
        return Optional.of(Endpoint.ofContext(context, allowFailover, environment));
      }
    }
    return address().map(address -> Endpoint.at(address, environment));
  }

  Optional<String> address() {
    return Optional.ofNullable(host).or(() -> firstSetVariable("SKEP_HOST", "DOCKER_HOST"));
  }

  private Optional<String> impliedContext() {
    return firstSetVariable("DOCKER_CONTEXT")
        .filter(_ -> followsContexts())
        .or(() -> Optional.of(projectContext).filter(name -> !name.isEmpty()))
        .or(
            () ->
                Optional.of(DockerConfig.of(environment).currentContext())
                    .filter(_ -> followsContexts()))
        .filter(name -> !name.isEmpty() && !name.equals(NO_CONTEXT));
  }

  private Optional<Endpoint> ofCurrentContext() {
    return contextName()
        .map(name -> Endpoint.ofContext(name, allowFailover, environment))
        .filter(endpoint -> !isLocalEngine(endpoint));
  }

  /** False if a marker file says that, as in Skep 0.3.0, only --context selects a context. */
  private static boolean followsContexts() {
    return !Files.exists(Path.of(Endpoint.DEFAULT_SOCKET).resolveSibling(Default.NO_CONTEXTS_FILE));
  }

  private Optional<String> firstSetVariable(String... names) {
    return Stream.of(names)
        .map(name -> environment.getOrDefault(name, ""))
        .filter(value -> !value.isEmpty())
        .findFirst();
  }

  /**
   * Whether the endpoint is this host's Docker Engine, in which case Skep's default socket is used
   * instead. An endpoint that does not respond counts only if it is named like an engine's socket,
   * because it may be a broken tunnel to another swarm.
   */
  private static boolean isLocalEngine(Endpoint endpoint) {
    Optional<String> socket = endpoint.socket().map(Object::toString);
    if (socket.equals(Optional.of(Endpoint.DEFAULT_SOCKET)) || !endpoint.isOnThisHost()) {
      return false;
    }
    boolean hasEngineSocketName = socket.orElse("").matches(".*/(docker|podman)[^/]*\\.sock");
    return CompletableFuture.supplyAsync(() -> !isSkep(endpoint), Background::start)
        .orTimeout(PING_TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .exceptionally(_ -> hasEngineSocketName)
        .join();
  }

  private static boolean isSkep(Endpoint endpoint) {
    try (ApiClient api = ApiClient.at(endpoint);
        Response response = api.open("/_ping")) {
      return String.valueOf(response.getHeader("Server")).startsWith("Skep/");
    }
  }
}
