package io.skep.cli.migration;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.client.Endpoint;
import io.skep.cli.output.Terminal;
import io.skep.model.socket.SocketPaths;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** The options that all {@code skep migrate} subcommands share, and the setup to run one. */
final class MigrationOptions {
  private static final String DEFAULT_ENGINE = "unix:///var/run/docker.sock";

  @Mixin final ApiClientOptions api = new ApiClientOptions();

  @Option(
      names = "--engine",
      paramLabel = "URI",
      description = "the socket of this host's Docker Engine (default: ${DEFAULT-VALUE})")
  String engine = DEFAULT_ENGINE;

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = "the daemon's data directory (default: ${DEFAULT-VALUE})")
  Path dataDir = MigrationFiles.DEFAULT.dataDir();

  interface Step {
    void run(MigratingHost host) throws IOException;
  }

  /** Runs a step under this host's migration lock. With JSON, progress goes to stderr. */
  int run(CommandSpec command, Step step) {
    Endpoint daemon = api.localEndpoint();
    Endpoint engineEndpoint =
        Endpoint.ofEngine(
            isDockerSocketRedirected() ? SocketPaths.RELOCATED_ENGINE : engine, System.getenv());
    if (engineEndpoint.tunnel().isPresent()) { // an ssh:// address
      throw new CommandFailed("--engine: " + engine + " (expected: this host's engine)");
    }
    MigrationFiles files = new MigrationFiles(dataDir.toAbsolutePath());
    Progress progress = new Progress(Terminal.textWriter(command));
    try (FileChannel _ = files.lock();
        ApiClient docker = ApiClient.at(engineEndpoint).asEngineClient();
        ApiClient skep = api.connect()) {
      Path root = Path.of(engineInfo(docker).path("DockerRootDir").asText());
      step.run(
          new MigratingHost(
              docker,
              new EngineMembership(
                  docker, new SwarmDirectory(root, files.dockerSwarmBackupDir()), progress),
              new SkepMembership(skep, progress),
              new DockerContext(daemon.uri(), progress),
              files,
              progress));
      return 0;
    } catch (AccessDeniedException e) {
      throw new CommandFailed("no access to " + e.getFile() + " (needs root; try it with sudo)");
    } catch (IOException e) {
      throw new CommandFailed(e + ". Run this command again to go on");
    }
  }

  /** Whether Skep has taken over Docker's default socket, and the engine listens elsewhere. */
  boolean isDockerSocketRedirected() {
    return engine.equals(DEFAULT_ENGINE)
        && Files.exists(Path.of(SocketPaths.RELOCATED_ENGINE))
        && Files.isSymbolicLink(Path.of("/run/docker.sock"));
  }

  private JsonNode engineInfo(ApiClient docker) {
    boolean isSkep;
    try {
      isSkep = SkepMembership.isSkep(docker);
    } catch (CommandFailed e) {
      throw new CommandFailed(
          "--engine: " + engine + " does not answer (expected: a Docker Engine)");
    }
    if (isSkep) {
      throw new CommandFailed(
          "--engine: " + engine + " is Skep (expected: the engine's own socket)");
    }
    return docker.get("/info");
  }
}
