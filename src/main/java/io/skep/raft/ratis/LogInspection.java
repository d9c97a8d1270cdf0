package io.skep.raft.ratis;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the segment files of the Raft log before Ratis opens them.
 *
 * <p>Ratis alone would reject an incomplete last record if the file is padded, and would silently
 * drop everything after a damaged size field. Here, a torn last write is truncated and logged; any
 * other damage is an error with file and offset.
 */
public final class LogInspection {
  private static final Logger LOG = LoggerFactory.getLogger(LogInspection.class);
  private static final Pattern SEGMENT_NAME =
      Pattern.compile("log_(?:inprogress_(\\d+)|(\\d+)-(\\d+))");

  private LogInspection() {}

  /**
   * Checks the log in a directory that need not exist; throws {@link LogCorruptException} on
   * damage.
   */
  public static Extent inspect(Path directory) throws IOException {
    var segments = segments(directory);
    long next = -1;
    for (var segment : segments) {
      if (next >= 0 && segment.firstIndex() != next) {
        throw new LogCorruptException(
            segment.file(),
            0,
            "begins with entry " + segment.firstIndex() + " (expected: " + next + ")");
      }
      next = check(segment);
    }
    return segments.isEmpty() ? Extent.EMPTY : new Extent(segments.getFirst().firstIndex(), next);
  }

  /** The indexes of a log's first entry and of the next to be appended; -1 if it is empty. */
  public record Extent(long first, long next) {
    private static final Extent EMPTY = new Extent(-1, -1);
  }

  /** Where to append entry {@code next} to a checked log: in the open segment or a new one. */
  static AppendPosition appendPosition(Path directory, long next) throws IOException {
    var segments = segments(directory);
    if (segments.isEmpty() || !segments.getLast().isOpen()) {
      return new AppendPosition(directory.resolve("log_inprogress_" + next), 0);
    }
    var file = segments.getLast().file();
    var content = SegmentFile.read(file);
    if (content.isBlank()) {
      return new AppendPosition(file, 0);
    }
    int offset = SegmentFile.HEADER.length;
    while (!content.endsAt(offset)) {
      offset = content.endOfRecord(offset);
    }
    return new AppendPosition(file, offset);
  }

  record AppendPosition(Path file, long offset) {}

  /** Deletes all segments. Only safe if a checkpoint (Raft snapshot) includes all entries. */
  static void removeAll(Path directory) throws IOException {
    for (var segment : segments(directory)) {
      Files.delete(segment.file());
    }
  }

  /** Checks a segment, and returns the index that follows its last entry. */
  private static long check(Segment segment) throws IOException {
    var content = SegmentFile.read(segment.file());
    if (segment.isOpen() && content.isBlank()) {
      return segment.firstIndex();
    }
    if (!content.hasHeader()) {
      throw new LogCorruptException(segment.file(), 0, "the header is damaged");
    }
    int offset = SegmentFile.HEADER.length;
    long index = segment.firstIndex();
    while (!content.endsAt(offset)) {
      int end = content.endOfRecord(offset);
      if (end < 0) { // the record is damaged
        truncateTornTail(segment, content, offset, index);
        break;
      }
      long found = content.indexAt(offset);
      if (found != index) {
        throw new LogCorruptException(
            segment.file(), offset, "holds entry " + found + " (expected: " + index + ")");
      }
      index++;
      offset = end;
    }
    if (!segment.isOpen() && index != segment.lastIndex() + 1) {
      throw new LogCorruptException(
          segment.file(), offset, "ends before entry " + index + " of " + segment.lastIndex());
    }
    return index;
  }

  private static void truncateTornTail(Segment segment, SegmentFile content, int offset, long index)
      throws IOException {
    if (!segment.isOpen() || !content.isTornAt(offset, index)) {
      throw new LogCorruptException(
          segment.file(), offset, "the record does not match its checksum");
    }
    LOG.warn(
        "{}: the last write was cut off by a crash and never acknowledged; truncated {} bytes at"
            + " {}",
        segment.file(),
        content.dataEnd() - offset,
        offset);
    try (var channel = FileChannel.open(segment.file(), StandardOpenOption.WRITE)) {
      channel.truncate(offset);
      channel.force(true);
    }
  }

  /** The segments of a log, in order; none if the directory does not exist. */
  static List<Segment> segments(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    var found = new ArrayList<Segment>();
    try (var files = Files.newDirectoryStream(directory, "log_*")) {
      for (var file : files) {
        var name = SEGMENT_NAME.matcher(file.getFileName().toString());
        if (name.matches()) {
          found.add(
              name.group(1) != null
                  ? new Segment(file, Long.parseLong(name.group(1)), Long.MAX_VALUE)
                  : new Segment(
                      file, Long.parseLong(name.group(2)), Long.parseLong(name.group(3))));
        }
      }
    }
    found.sort(Comparator.comparingLong(Segment::firstIndex));
    return found;
  }

  record Segment(Path file, long firstIndex, long lastIndex) {
    boolean isOpen() {
      return lastIndex == Long.MAX_VALUE;
    }
  }
}
