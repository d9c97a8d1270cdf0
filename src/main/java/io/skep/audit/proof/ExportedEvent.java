package io.skep.audit.proof;

import java.io.IOException;
import java.io.InputStream;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** An event from a log export. The payload is null if history retention has removed it. */
@SuppressWarnings("ArrayRecordComponent") // instances are never compared
public record ExportedEvent(EventRecord event, byte @Nullable [] payload) {
  /**
   * Reads all events in file order, including those that the export repeats from outside its index
   * range. Does not verify them, but throws for a damaged file or a malformed event.
   */
  public static void readAll(InputStream file, Consumer<ExportedEvent> reader)
      throws IOException, VerificationException {
    ExportReader in = new ExportReader(file);
    for (ExportReader.Line line = in.next(); line != ExportReader.NoLine.END; line = in.next()) {
      if ((line instanceof ExportReader.RepeatedEvent repeated ? repeated.event() : line)
          instanceof ExportReader.Event next) {
        // An event's metadata is stored as its leaf in the log's Merkle tree.
        reader.accept(new ExportedEvent(EventRecord.parse(next.leaf()), next.payload()));
      }
    }
  }
}
