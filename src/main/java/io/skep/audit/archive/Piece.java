package io.skep.audit.archive;

import io.skep.audit.proof.Checkpoint;
import io.skep.audit.proof.ExportVerifier.Verified;
import io.skep.audit.proof.Hash;
import io.skep.audit.proof.VerificationException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A piece is one file of the event archive: an age-encrypted export of a range of events. Its name
 * is {@code FIRST-LAST-TIME-ROOT.age}, so forked histories never share a name.
 *
 * @param time when its last event was written, rounded up to a second
 * @param root the first eight hex digits of the log's Merkle root at that event
 */
public record Piece(long firstIndex, long lastIndex, Instant time, String root) {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
  private static final Pattern NAME =
      Pattern.compile("([0-9]{12,18})-([0-9]{12,18})-([0-9]{8}T[0-9]{6}Z)-([0-9a-f]{8})\\.age");

  public static Piece of(long first, long last, Instant time, Hash root) {
    Instant second = time.plusSeconds(1).minusNanos(1).truncatedTo(ChronoUnit.SECONDS);
    return new Piece(first, last, second, HexFormat.of().formatHex(root.bytes(), 0, 4));
  }

  /** Parses a file name; empty if it is not the name of a piece. */
  public static Optional<Piece> parse(String name) {
    Matcher parts = NAME.matcher(name);
    try {
      return parts.matches()
          ? Optional.of(
                  new Piece(
                      Long.parseLong(parts.group(1)),
                      Long.parseLong(parts.group(2)),
                      TIME.parse(parts.group(3), Instant::from),
                      parts.group(4)))
              .filter(
                  piece ->
                      piece.firstIndex() > 0
                          && piece.firstIndex() <= piece.lastIndex()
                          && piece.name().equals(name))
          : Optional.empty();
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }

  /** Throws unless the verified file has the range, time and root that this name states. */
  public void requireMatches(Verified file) throws VerificationException {
    long after = file.start().archivedIndex(); // the last event before the file
    Checkpoint end = file.checkpoint(); // the size and Merkle root of the log at the file's end
    if (after + 1 != firstIndex || end.size() != lastIndex) {
      throw new VerificationException(
          "%s has the events %d to %d".formatted(this, after + 1, end.size()));
    }
    if (!of(
            firstIndex,
            lastIndex,
            Objects.requireNonNullElse(file.lastEventTime(), time),
            end.root())
        .equals(this)) {
      throw new VerificationException(this + " has the events of another history");
    }
  }

  public String name() {
    return String.format(
        Locale.ROOT, "%012d-%012d-%s-%s.age", firstIndex, lastIndex, TIME.format(time), root);
  }

  @Override
  public String toString() {
    return "piece " + name() + " (events " + firstIndex + " to " + lastIndex + ")";
  }
}
