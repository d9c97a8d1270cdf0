package io.skep.cli.audit;

import io.skep.audit.archive.Archive;
import io.skep.audit.archive.Piece;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.client.PastMoment;
import io.skep.external.files.AgeKeys;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options of the commands that can read an archive instead of a swarm. An archive is a
 * directory of encrypted files (pieces), each with a range of old events. A moment is an event
 * index or an RFC 3339 time, as {@link PastMoment} returns it.
 */
final class ArchiveOptions {
  @Option(
      names = "--archive",
      paramLabel = "DIR",
      description = "the directory of skep.retention.archive, which is read without a swarm")
  @Nullable Path directory;

  @Option(
      names = "--key-file",
      paramLabel = "FILE",
      description = "with --archive: a file with its secret key")
  @Nullable Path keyFile;

  /** Opens the archive; empty if {@code --archive} was not given. */
  Optional<Archive> open() {
    if ((directory == null) != (keyFile == null)) {
      throw new CommandFailed(
          "wrong options (expected: --archive DIR together with --key-file FILE)");
    }
    if (directory == null || keyFile == null) {
      return Optional.empty();
    }
    List<String> keys;
    try {
      keys = AgeKeys.secretKeys(keyFile);
    } catch (IOException e) {
      throw new CommandFailed("--key-file: " + reason(e));
    }
    try {
      return Optional.of(Archive.open(directory, keys));
    } catch (IOException e) {
      throw new CommandFailed("--archive: " + reason(e));
    }
  }

  private static String reason(IOException e) {
    return e instanceof FileSystemException
        ? e.getMessage() + " cannot be read"
        : String.valueOf(e.getMessage());
  }

  /** Returns the pieces in order, and warns of overlapping ones. Throws if there are none. */
  static List<Piece> requirePieces(Archive archive, PrintWriter err) {
    List<Piece> pieces = archive.chain();
    if (pieces.isEmpty()) {
      throw new CommandFailed(
          "--archive: "
              + archive
              + " has no pieces (expected: files that a swarm has archived there; see 'skep retention')");
    }
    List<Piece> skipped = archive.piecesOutsideChain();
    if (!skipped.isEmpty()) {
      err.printf(
          "The archive has pieces that overlap, as after a restore or a failover. The branch with the newest event is read,"
              + " without %d of them, up to %s. To read that branch, name this piece in --archive.%n",
          skipped.size(), skipped.getLast().name());
      err.flush();
    }
    return pieces;
  }

  static CommandFailed afterArchiveError(Piece last, String moment) {
    return new CommandFailed(
        "%s is after the archive (expected: up to event %d of %s; the swarm has the rest)"
            .formatted(moment, last.lastIndex(), last.time()));
  }

  static boolean endsBefore(Piece piece, String moment) {
    return isBefore(piece.lastIndex(), piece.time(), moment);
  }

  static boolean isBefore(long index, Instant time, String moment) {
    return eventIndex(moment)
        .map(other -> index < other)
        .orElseGet(() -> time.isBefore(Instant.parse(moment)));
  }

  /** Returns the event index that a moment names; empty if the moment is a time. */
  static Optional<Long> eventIndex(String moment) {
    return Optional.of(moment.replaceFirst("^event:", ""))
        .filter(text -> text.matches("[0-9]{1,19}"))
        .map(Long::valueOf);
  }

  /** Describes the events missing between {@code lastIndex} and the next piece; empty if none. */
  static Optional<String> describeGap(long lastIndex, Piece next) {
    return Optional.of(
            "no piece has the events " + (lastIndex + 1) + " to " + (next.firstIndex() - 1))
        .filter(_ -> lastIndex + 1 < next.firstIndex());
  }
}
