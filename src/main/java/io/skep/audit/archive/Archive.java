package io.skep.audit.archive;

import com.exceptionfactory.jagged.PayloadException;
import io.skep.audit.proof.ExportVerifier;
import io.skep.audit.proof.VerificationException;
import io.skep.external.files.AgeStreams;
import io.skep.external.files.Directories;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Reads the archive of old events: a directory of pieces, which are encrypted files that each hold
 * a range of the event log.
 *
 * @param keys secret keys of the encryption tool "age"; each piece must open with one of them
 * @param pieces all pieces in the directory, including those that a leader wrote but never used
 */
public record Archive(Path directory, List<String> keys, List<Piece> pieces) {
  private static final Comparator<Piece> OLDEST_FIRST =
      Comparator.comparing(Piece::time).thenComparingLong(Piece::lastIndex);

  /** Opens the archive in a directory or, given a piece's file, the archive up to that piece. */
  public static Archive open(Path path, List<String> keys) throws IOException {
    Optional<Piece> last = Files.isRegularFile(path) ? parsePiece(path) : Optional.empty();
    Path directory = last.isPresent() ? Directories.parent(path) : path;
    if (!Files.isDirectory(directory)) {
      throw new IOException(
          path
              + " is no archive (expected: the directory of skep.retention.archive, or a piece in it)");
    }
    try (Stream<Path> files = Files.list(directory)) {
      return new Archive(
          directory,
          keys,
          files
              .flatMap(file -> parsePiece(file).stream())
              .filter(
                  piece ->
                      last.map(end -> piece.equals(end) || piece.lastIndex() < end.firstIndex())
                          .orElse(true))
              .toList());
    }
  }

  private static Optional<Piece> parsePiece(Path file) {
    return Piece.parse(String.valueOf(file.getFileName()));
  }

  /** Returns the newest piece and its predecessors, oldest first. Skips over missing pieces. */
  public List<Piece> chain() {
    List<Piece> chain = new ArrayList<>();
    for (Optional<Piece> next = pieces.stream().max(OLDEST_FIRST);
        next.isPresent();
        next = predecessor(next.get())) {
      chain.add(next.get());
    }
    return chain.reversed();
  }

  /** Returns a piece's predecessor. If several end right before it, its header decides. */
  private Optional<Piece> predecessor(Piece next) {
    if (pieces.stream().filter(piece -> piece.lastIndex() + 1 == next.firstIndex()).count() < 2) {
      return pieceBefore(next.firstIndex());
    }
    try {
      return Piece.parse(read(next, ExportVerifier::startOf).previousFile())
          .filter(piece -> piece.lastIndex() < next.firstIndex())
          .or(() -> pieceBefore(next.firstIndex()));
    } catch (VerificationException _) {
      return pieceBefore(next.firstIndex()); // The error is reported when that piece is read.
    }
  }

  public List<Piece> piecesOutsideChain() {
    Set<Piece> chain = Set.copyOf(chain());
    return pieces.stream().filter(piece -> !chain.contains(piece)).sorted(OLDEST_FIRST).toList();
  }

  /**
   * Returns the first range of events up to index {@code end} that no piece covers, judging by file
   * names. Events before the oldest piece do not count, because old pieces may be stored elsewhere.
   */
  public Optional<String> firstGap(long end) {
    long next = pieces.stream().mapToLong(Piece::firstIndex).min().orElse(end + 1);
    long last = end;
    for (Piece piece :
        pieces.stream().sorted(Comparator.comparingLong(Piece::firstIndex)).toList()) {
      if (piece.firstIndex() > next) {
        last = Math.min(end, piece.firstIndex() - 1);
        break;
      }
      next = Math.max(next, piece.lastIndex() + 1);
    }
    return next > last ? Optional.empty() : Optional.of(next + " to " + last);
  }

  public Optional<Piece> firstEmptyPiece() {
    return chain().stream()
        .filter(piece -> directory.resolve(piece.name()).toFile().length() == 0)
        .findFirst();
  }

  Optional<Piece> pieceBefore(long index) {
    return pieces.stream()
        .filter(piece -> piece.lastIndex() < index)
        .max(Comparator.comparingLong(Piece::lastIndex).thenComparing(OLDEST_FIRST));
  }

  /** Reads the decrypted content of a piece, which is a log export. */
  @FunctionalInterface
  public interface Reader<T> {
    T read(InputStream export) throws IOException, VerificationException;
  }

  /** Decrypts and reads a piece; throws if it is missing, cannot be decrypted or was altered. */
  public <T> T read(Piece piece, Reader<T> reader) throws VerificationException {
    return read(directory.resolve(piece.name()), keys, piece, reader);
  }

  static <T> T read(Path path, List<String> keys, Piece piece, Reader<T> reader)
      throws VerificationException {
    try (FileChannel file = FileChannel.open(path);
        InputStream export = new BufferedInputStream(AgeStreams.decrypting(file, keys))) {
      return reader.read(export);
    } catch (NoSuchFileException e) {
      throw new VerificationException(piece + " is missing");
    } catch (AgeStreams.WrongKeyException e) {
      throw new VerificationException(
          piece + " does not open with this key, or its beginning is damaged");
    } catch (PayloadException e) {
      throw new VerificationException(piece + " is damaged or cut off");
    } catch (VerificationException e) {
      throw new VerificationException(piece + ": " + e.getMessage());
    } catch (IOException e) {
      throw new VerificationException(piece + " cannot be read: " + e);
    }
  }

  @Override
  public String toString() {
    return directory.toString();
  }
}
