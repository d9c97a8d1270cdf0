package io.skep.audit.proof;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.external.files.TextFile;
import io.skep.model.json.PlainJson;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/** Parses the lines of an event log export (see {@link ExportLines}), without verifying them. */
final class ExportReader {
  private static final int GZIP_ID1 = 0x1f;

  /** Bounds the memory for parsing a non-event line. A line of hashes has 11,000 characters. */
  private static final int MAX_JSON_LINE_LENGTH = 1 << 20;

  /** Decodes as Latin-1, which preserves each byte, so that a line hashes as it is in the file. */
  private final BufferedReader in;

  /** Whether the file is plain text. Browsers decompress it, and editors may then re-encode it. */
  private final boolean isPlainText;

  private long lastEventIndex;

  sealed interface Line {}

  /** An event: its Merkle tree leaf, and its payload unless history retention has erased it. */
  record Event(byte[] leaf, byte @Nullable [] payload) implements Line {}

  /** An event outside the exported range, included because later events depend on it. */
  record RepeatedEvent(Event event) implements Line {}

  /** Any other line: the header, a group of Merkle tree hashes, or a signature. */
  record JsonLine(JsonNode json, String text) implements Line {
    /** Whether this line equals the given bytes exactly, with no extra fields. */
    boolean matches(byte[] line) {
      return Arrays.equals(bytes(text + "\n"), line);
    }
  }

  /** The end of the file, or a line that cannot be parsed. */
  enum NoLine implements Line {
    END,
    UNREADABLE
  }

  ExportReader(InputStream file) throws IOException, VerificationException {
    PushbackInputStream bytes = new PushbackInputStream(file);
    int first = bytes.read();
    if (first >= 0) {
      bytes.unread(first);
    }
    this.isPlainText = first >= 0 && first != GZIP_ID1;
    try {
      this.in =
          new BufferedReader(
              new LineLimitReader(
                  isPlainText
                      ? TextFile.reader(bytes)
                      : new InputStreamReader(
                          new GZIPInputStream(bytes, 1 << 16), StandardCharsets.ISO_8859_1)),
              1 << 16);
    } catch (ZipException | EOFException e) {
      throw new VerificationException(
          "not an export of Skep: "
              + (e instanceof EOFException ? "the file is empty or too short" : e.getMessage()));
    }
    if (isPlainText) {
      in.mark(1);
      if (in.read() != '{') {
        throw new VerificationException("not an export of Skep: neither gzip nor lines of JSON");
      }
      in.reset();
    }
  }

  /**
   * Reads the next line. Throws {@link VerificationException} if the file is damaged or truncated.
   */
  Line next() throws IOException, VerificationException {
    try {
      String line = isPlainText ? readPlainLine() : in.readLine();
      return line == null ? NoLine.END : parse(line);
    } catch (ZipException | EOFException | LineLimitReader.ExceededException e) {
      throw new VerificationException(
          "the file is damaged or cut off after event " + lastEventIndex + ": " + e.getMessage());
    }
  }

  private @Nullable String readPlainLine() throws IOException {
    String line = in.readLine();
    while (line != null && line.isBlank()) {
      line = in.readLine();
    }
    return line == null
        ? null
        : new String(line.strip().getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
  }

  /** Sets the index after which the file's events start, for error messages. */
  void startAfter(long index) {
    lastEventIndex = index;
  }

  @Nullable Event nextEvent() throws IOException, VerificationException {
    for (Line line = next(); line != NoLine.END; line = next()) {
      if (line instanceof Event event) {
        return event;
      }
    }
    return null;
  }

  private Line parse(String line) {
    try {
      if (line.startsWith(ExportLines.EVENT_PREFIX)) {
        Event event = parseEvent(line, ExportLines.EVENT_PREFIX.length());
        lastEventIndex++;
        return event;
      }
      if (line.startsWith(ExportLines.KEPT_PREFIX)) { // repeats an event outside the range
        return new RepeatedEvent(parseEvent(line, ExportLines.KEPT_PREFIX.length()));
      }
      return line.length() > MAX_JSON_LINE_LENGTH
          ? NoLine.UNREADABLE
          : new JsonLine(PlainJson.MAPPER.readTree(bytes(line)), line);
    } catch (IOException | IllegalArgumentException e) {
      return NoLine.UNREADABLE;
    }
  }

  private static Event parseEvent(String line, int start) {
    if (line.endsWith(ExportLines.EMPTIED_SUFFIX)) { // the payload was removed
      int end = line.length() - ExportLines.EMPTIED_SUFFIX.length();
      return new Event(bytes(line.substring(start, end)), null);
    }
    int leafEnd = line.lastIndexOf(ExportLines.PAYLOAD_PREFIX);
    int payloadStart = leafEnd + ExportLines.PAYLOAD_PREFIX.length();
    int end = line.length() - ExportLines.PAYLOAD_SUFFIX.length();
    if (leafEnd < 0 || end < payloadStart || !line.endsWith(ExportLines.PAYLOAD_SUFFIX)) {
      throw new IllegalArgumentException("not an event");
    }
    byte[] content = Base64.getDecoder().decode(bytes(line.substring(payloadStart, end)));
    // Rejects non-canonical base64, because the decoder ignores padding and spare trailing bits.
    byte[] tail = Arrays.copyOfRange(content, content.length / 3 * 3, content.length);
    if (!line.endsWith(Base64.getEncoder().encodeToString(tail) + ExportLines.PAYLOAD_SUFFIX)) {
      throw new IllegalArgumentException("not the usual base64");
    }
    return new Event(bytes(line.substring(start, leafEnd)), content);
  }

  private static byte[] bytes(String line) {
    return line.getBytes(StandardCharsets.ISO_8859_1);
  }
}
