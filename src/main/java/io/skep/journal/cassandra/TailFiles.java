package io.skep.journal.cassandra;

import io.skep.external.files.AtomicFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/**
 * The directory of a {@link LocalTail}, the on-disk copy of the newest log rows. Files are named by
 * their first index; {@code seen} has the last index and term, in case all rows are deleted.
 */
record TailFiles(Path directory) {
  private static final String ROWS_SUFFIX = ".rows";

  static TailFiles inJournal(Path journal) {
    return new TailFiles(journal.resolve("cassandra-tail"));
  }

  Path fileStartingAt(long index) {
    return directory.resolve(String.format(Locale.ROOT, "%019d%s", index, ROWS_SUFFIX));
  }

  /** The files of rows, the oldest first. */
  List<Path> rowFiles() throws IOException {
    try (var files = Files.list(directory)) {
      return files.filter(file -> file.toString().endsWith(ROWS_SUFFIX)).sorted().toList();
    } catch (NoSuchFileException none) {
      return List.of();
    }
  }

  /** The position of the newest committed event that this manager has seen. */
  LogRowPosition lastSeen() throws IOException {
    var recorded = readSeenFile();
    for (var file : rowFiles().reversed()) {
      var rows = RowFile.read(file);
      if (!rows.isEmpty()) {
        return rows.getLast().index() > recorded.index() ? rows.getLast().position() : recorded;
      }
    }
    return recorded;
  }

  private LogRowPosition readSeenFile() throws IOException {
    var file = directory.resolve("seen");
    var text =
        Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1).strip() : "0 0";
    if (!text.matches("[0-9]{1,18} [0-9]{1,18}")) {
      throw new IOException(file + " is damaged (expected: an index and a term)");
    }
    var numbers = text.split(" ");
    return new LogRowPosition(Long.parseLong(numbers[0]), Long.parseLong(numbers[1]));
  }

  void writeLastSeen(LogRowPosition seen) throws IOException {
    var text = seen.index() + " " + seen.term() + "\n";
    AtomicFile.replace(
        directory.resolve("seen"), text.getBytes(StandardCharsets.US_ASCII), AtomicFile.PUBLIC);
  }
}
