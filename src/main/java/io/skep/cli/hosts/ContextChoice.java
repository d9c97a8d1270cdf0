package io.skep.cli.hosts;

import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.client.DockerConfig;
import io.skep.cli.client.ProjectContext;
import io.skep.cli.client.SwarmContext;
import io.skep.cli.tunnel.SshAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Selects the Docker context for a command that works on hosts over SSH. */
final class ContextChoice {
  private ContextChoice() {}

  /**
   * Returns the name that an option, a variable or the Compose files give, even if no such context
   * exists. Docker's current context counts only if {@code skep setup} created it.
   */
  static Optional<String> requestedName(ApiClientOptions options) {
    DockerConfig config = DockerConfig.of(System.getenv());
    return options
        .explicitContext()
        .or(() -> ProjectContext.in(Path.of("").toAbsolutePath()))
        .or(
            () ->
                options.contextName().filter(name -> SwarmContext.find(config, name).isPresent()));
  }

  /**
   * Returns the requested {@code skep setup} context. Without a request, returns the one that has
   * one of these hosts, or else the only one. Fails if the choice is ambiguous.
   */
  static Optional<SwarmContext> existing(
      ApiClientOptions options, DockerConfig config, List<SshAddress> hosts) {
    Optional<String> requested = requestedName(options);
    if (requested.isPresent()) {
      return SwarmContext.find(config, requested.get());
    }
    if (hosts.isEmpty() && options.hasExplicitAddress()) {
      return Optional.empty();
    }
    List<SwarmContext> all =
        SwarmContext.names(config).stream()
            .flatMap(name -> SwarmContext.find(config, name).stream())
            .toList();
    List<SwarmContext> matching =
        all.stream()
            .filter(
                context ->
                    context.hosts().stream().anyMatch(host -> hosts.contains(host.address())))
            .toList();
    List<SwarmContext> candidates = matching.isEmpty() ? all : matching;
    if (candidates.size() > 1) {
      throw new CommandFailed(
          "no context is chosen (expected: --context with one of %s)"
              .formatted(
                  candidates.stream().map(SwarmContext::name).collect(Collectors.joining(", "))));
    }
    return candidates.stream().findFirst();
  }
}
