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
  private static final String USUAL_ENGINE = "unix:///var/run/docker.sock";

  @Mixin final ApiClientOptions api = new ApiClientOptions();

  @Option(
      names = "--engine",
      paramLabel = "URI",
      description = "the socket of this host's Docker Engine (default: ${DEFAULT-VALUE})")
  String engine = USUAL_ENGINE;

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = "the daemon's data directory (default: ${DEFAULT-VALUE})")
  Path data = MigrationFolder.DEFAULT.data();

  interface Step {
    void on(MovingHost host) throws IOException;
  }

  /** Runs a step under this host's migration lock. With JSON, progress goes to stderr. */
  int run(CommandSpec command, Step step) {
    Endpoint daemon = api.onThisHost();
    Endpoint ofEngine =
        Endpoint.ofEngine(hasEngineMoved() ? SocketPaths.MOVED : engine, System.getenv());
    if (ofEngine.tunnel().isPresent()) {
      throw new CommandFailed("--engine: " + engine + " (expected: this host's engine)");
    }
    MigrationFolder folder = new MigrationFolder(data.toAbsolutePath());
    Progress progress = new Progress(Terminal.text(command));
    try (FileChannel _ = folder.lock();
        ApiClient docker = ApiClient.at(ofEngine).ofEngine();
        ApiClient skep = api.connect()) {
      Path root = Path.of(engineInfo(docker).path("DockerRootDir").asText());
      step.on(
          new MovingHost(
              docker,
              new EngineMembership(
                  docker, new SwarmDirectory(root, folder.dockerSwarm()), progress),
              new SkepMembership(skep, progress),
              new DockerContext(daemon.uri(), progress),
              folder,
              progress));
      return 0;
    } catch (AccessDeniedException e) {
      throw new CommandFailed("no access to " + e.getFile() + " (needs root; try it with sudo)");
    } catch (IOException e) {
      throw new CommandFailed(e + ". Run this command again to go on");
    }
  }

  /** Whether Skep has taken over Docker's default socket, and the engine listens elsewhere. */
  boolean hasEngineMoved() {
    return engine.equals(USUAL_ENGINE)
        && Files.exists(Path.of(SocketPaths.MOVED))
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
