package io.skep.cli.audit;

import io.skep.audit.archive.Archive;
import io.skep.audit.archive.Piece;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.ArchiveServer;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.client.DockerEnvironment;
import io.skep.cli.client.Endpoint;
import io.skep.cli.client.PastMoment;
import java.io.IOException;
import java.time.Clock;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code skep at}: runs a command against a past state, from a manager or an archive file. */
@Command(
    name = "at",
    description = {
      "Run a docker or skep command against a past state of the swarm.",
      "  skep at '10 minutes ago' docker service ps web"
    })
public final class AtCommand implements Callable<Integer> {
  @Mixin private final ApiClientOptions apiClientOptions = new ApiClientOptions();

  @Mixin private final ArchiveOptions archiveOptions = new ArchiveOptions();

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(index = "0", paramLabel = "WHEN", description = PastMoment.FORMATS_HELP)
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
    String moment = PastMoment.endOf(when, clock); // an event index or a time
    Archive archive = archiveOptions.open().orElse(null);
    if (archive == null) {
      return run(apiClientOptions.endpoint(), moment, Map.of(PastMoment.AS_OF_ENV, moment));
    }
    Piece piece = pieceContaining(archive, moment);
    try (ArchiveServer server = ArchiveServer.load()) {
      ArchiveServer.Served served = server.serve(archive, piece, moment);
      if (served.index() < piece.firstIndex() && ArchiveOptions.eventIndex(moment).isEmpty()) {
        requireNoGap(archive, piece);
      }
      // This server's current state is that moment, so all read commands work without SKEP_AS_OF.
      return run(served.endpoint(), Long.toString(served.index()), Map.of());
    }
  }

  /** Returns the piece (one file of the archive) that covers the given event index or time. */
  private Piece pieceContaining(Archive archive, String moment) {
    List<Piece> pieces = ArchiveOptions.requirePieces(archive, spec.commandLine().getErr());
    Piece piece =
        pieces.stream()
            .filter(each -> !ArchiveOptions.endsBefore(each, moment))
            .findFirst()
            .orElseThrow(() -> ArchiveOptions.afterArchiveError(pieces.getLast(), moment));
    if (ArchiveOptions.eventIndex(moment).filter(index -> index < piece.firstIndex()).isPresent()) {
      requireNoGap(archive, piece);
    }
    return piece;
  }

  /** Fails if the archive lacks the events directly before this piece. */
  private static void requireNoGap(Archive archive, Piece piece) {
    long previousIndex =
        archive.chain().stream()
            .mapToLong(Piece::lastIndex)
            .filter(last -> last < piece.firstIndex())
            .max()
            .orElse(0);
    Optional<String> gap = ArchiveOptions.describeGap(previousIndex, piece);
    if (gap.isPresent()) {
      throw new CommandFailed(gap.get());
    }
  }

  private int run(Endpoint endpoint, String moment, Map<String, String> variables)
      throws InterruptedException {
    try (DockerEnvironment docker =
        new DockerEnvironment(endpoint, Map.of(PastMoment.HEADER, moment))) {
      List<String> arguments =
          command.getFirst().equals("--") ? command.subList(1, command.size()) : command;
      ProcessBuilder process = new ProcessBuilder(arguments).inheritIO();
      docker.applyTo(process);
      process.environment().remove(PastMoment.AS_OF_ENV);
      process.environment().putAll(variables);
      return process.start().waitFor();
    } catch (IOException e) {
      throw new CommandFailed(String.valueOf(e.getMessage()));
    }
  }
}
