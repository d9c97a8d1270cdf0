package io.skep.cli.compose;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.client.ProjectContext;
import io.skep.cli.client.SwarmContext;
import io.skep.cli.tools.ProcessContext;
import io.skep.compose.FileFormat;
import io.skep.model.display.PlainText;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import picocli.CommandLine.Option;

/**
 * The options of a command that reads Compose files. The files' "format" says whose semantics
 * apply: those of Docker Compose or those of {@code docker stack deploy}.
 */
public final class ComposeOptions {
  @Option(
      names = {"-c", "--compose-file"},
      paramLabel = "FILE",
      split = ",",
      description =
          "A Compose file, or - for standard input. Later files override earlier ones."
              + " Default: compose.yaml or docker-compose.yml, with its override file.")
  private List<String> files = new ArrayList<>();

  @Option(
      names = "--env-file",
      paramLabel = "FILE",
      description = "A file with variables. Default: .env beside the first Compose file.")
  private List<String> envFiles = new ArrayList<>();

  @Option(
      names = "--profile",
      paramLabel = "NAME",
      description = "Include the services of this profile.")
  private List<String> profiles = new ArrayList<>();

  @Option(
      names = "--read-as",
      paramLabel = "FORMAT",
      description =
          "Whose meaning the files have: compose or stack. Default: as the stack was deployed;"
              + " for a new one compose, unless the files are written for Swarm.")
  private String readAs = "";

  @Option(
      names = "--with-registry-auth",
      description = "Send your registry logins, so that the nodes can pull private images.")
  private boolean withRegistryAuth;

  private Consumer<String> onContext = _ -> {};

  /** Sets a listener for the files' Docker context (or ""); it runs before any API request. */
  public ComposeOptions onDockerContext(Consumer<String> listener) {
    onContext = listener;
    return this;
  }

  /**
   * Reads the files; throws {@link CommandFailed} if they are unreadable or no Docker tool can
   * parse them. {@code formatInSwarm} returns the format of the deployed stack, if any, and is
   * called only if needed. {@code warn} receives single lines without control characters.
   */
  public ComposeFiles read(
      String stack, Supplier<Optional<FileFormat>> formatInSwarm, Consumer<String> warn) {
    return read(stack, formatInSwarm, warn, ProcessContext.current());
  }

  ComposeFiles read(
      String stack,
      Supplier<Optional<FileFormat>> formatInSwarm,
      Consumer<String> warn,
      ProcessContext process) {
    if (!readAs.matches("|compose|stack")) {
      throw new CommandFailed(
          "--read-as: " + PlainText.quoted(readAs) + " (expected: compose or stack)");
    }
    Set<String> warnings = new LinkedHashSet<>();
    try (ComposeSources sources = new ComposeSources()) { // may pass temporary copies to the tools
      try {
        sources.load(ChosenFiles.of(process, files, envFiles, warnings::add), process);
        String context = sources.scan().declaredContext();
        if (!context.isEmpty() && !SwarmContext.isValidName(context)) {
          throw new IOException(
              "%s: %s (expected: the name of a Docker context, without variables)"
                  .formatted(ProjectContext.KEY, PlainText.quoted(context)));
        }
        onContext.accept(context);
        ComposeFiles read =
            new ComposeReader(process, sources, warnings::add)
                .read(stack, profiles, () -> explicitFormat(sources.scan(), formatInSwarm));
        ObjectNode body = read.body();
        if (!readAs.isEmpty()) {
          body.put("readAs", readAs);
        }
        if (withRegistryAuth) {
          body.set(
              "registryAuth", new RegistryLogins(process, warnings::add).of(body.path("compose")));
        }
        return read;
      } catch (IOException | InvalidPathException e) {
        throw new CommandFailed(
            PlainText.line(sources.withOriginalPaths(String.valueOf(e.getMessage()))));
      } finally {
        warnings.forEach(
            warning -> warn.accept(PlainText.line(sources.withOriginalPaths(warning))));
      }
    } catch (IOException e) {
      throw new CommandFailed("cannot use the temporary directory: " + e.getMessage());
    }
  }

  /** The format, if set by option, in the files or by the deployed stack. It selects the parser. */
  private Optional<FileFormat> explicitFormat(
      ComposeScan scan, Supplier<Optional<FileFormat>> formatInSwarm) {
    return FileFormat.named(readAs)
        .or(() -> FileFormat.named(scan.declaredFormat()))
        .or(formatInSwarm);
  }

  /** Returns the format of a deployed stack, given its services; empty if there are none. */
  public static Optional<FileFormat> formatOf(JsonNode services) {
    boolean isCompose =
        services
            .valueStream()
            .anyMatch(
                each -> each.at("/Spec/Labels").path(FileFormat.LABEL).asText().equals("compose"));
    return Optional.of(isCompose ? FileFormat.COMPOSE : FileFormat.STACK)
        .filter(_ -> !services.isEmpty());
  }
}
