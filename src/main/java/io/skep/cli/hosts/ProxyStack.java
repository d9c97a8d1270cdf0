package io.skep.cli.hosts;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.compose.ComposeOptions;
import io.skep.cli.deploy.DeployCommand;
import io.skep.compose.FileFormat;
import io.skep.external.files.Directories;
import io.skep.model.display.PlainText;
import io.skep.model.spec.ServiceSpec;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine;

/** The stack of the HTTPS reverse proxy that {@code skep setup} deploys, in a temporary file. */
final class ProxyStack implements AutoCloseable {
  static final String NAME = "https";

  private final Path tempDirectory;
  private final Path file;

  /** Writes the Compose file with the Let's Encrypt e-mail; fails if no local tool can read it. */
  ProxyStack(String email) {
    if (!email.matches("[\\w.+%=-]{1,64}@[A-Za-z0-9.-]{1,253}\\.[A-Za-z0-9-]{2,}")) {
      throw new CommandFailed(
          "--email: "
              + PlainText.quoted(email)
              + " (expected: an address such as you@example.com)");
    }
    try {
      tempDirectory = Files.createTempDirectory("skep");
      file =
          Files.writeString(
              tempDirectory.resolve("compose.yaml"),
              RemoteHost.readResource("compose.yaml")
                  .replaceFirst("\\$\\{ACME_EMAIL[^}]*}", email));
    } catch (IOException e) {
      throw new CommandFailed("cannot use the temporary directory: " + e.getMessage());
    }
    try {
      var _ =
          CommandLine.populateCommand(new ComposeOptions(), "-c", file.toString())
              .read(NAME, () -> Optional.of(FileFormat.STACK), _ -> {});
    } catch (CommandFailed failure) {
      close();
      throw failure;
    }
  }

  /** Returns a service outside this stack that publishes port 443; empty if there is none. */
  static Optional<String> otherProxy(JsonNode services) {
    return services
        .valueStream()
        .map(service -> service.path("Spec"))
        .filter(
            spec ->
                spec.at("/EndpointSpec/Ports").findValuesAsText("PublishedPort").contains("443"))
        .filter(spec -> !spec.path("Labels").path(ServiceSpec.STACK_LABEL).asText().equals(NAME))
        .map(spec -> spec.path("Name").asText())
        .findFirst();
  }

  int deploy(PrintWriter out, List<String> options) {
    return Subcommand.run(
        new DeployCommand(),
        out,
        Stream.concat(options.stream(), Stream.of("-c", file.toString(), "-m", "skep setup", NAME))
            .toList());
  }

  @Override
  public void close() {
    try {
      Directories.delete(tempDirectory);
    } catch (IOException _) {
      // A leftover temporary directory is harmless.
    }
  }
}
