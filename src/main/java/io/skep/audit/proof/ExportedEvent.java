package io.skep.audit.proof;

import java.io.IOException;
import java.io.InputStream;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An event read from a log export.
 *
 * @param payload its content as the journal stores it; null if retention has removed it
 */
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
      if ((line instanceof ExportReader.RepeatedEvent kept ? kept.event() : line)
          instanceof ExportReader.Event next) {
        // the Merkle tree leaf holds the metadata
        reader.accept(new ExportedEvent(EventRecord.parse(next.leaf()), next.payload()));
      }
    }
  }
}
