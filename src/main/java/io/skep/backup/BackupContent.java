package io.skep.backup;

import com.exceptionfactory.jagged.PayloadException;
import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.skep.backup.Backup.Header;
import io.skep.journal.copy.CopiedEvent;
import io.skep.node.NodeKeys;
import io.skep.node.StartupException;
import io.skep.node.StoredFormat;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/**
 * Parses and validates the decrypted content of a {@link Backup}. The content is untrusted, because
 * anyone who knows a recipient's public key can write a file that decrypts. All methods throw
 * {@link StartupException} if the content is not that of a backup.
 */
final class BackupContent {
  private static final int KEY_BYTES = 32;
  private static final int BATCH_SIZE = 1_000;
  private static final int BATCH_BYTES = 16 << 20;

  private final Path file;
  private final JsonParser in;
  private final Header header;

  /** Reads and validates the header, whose {@code events} is the index of the last event. */
  BackupContent(Path file, JsonParser in) throws IOException {
    this.file = file;
    this.in = in;
    this.header = readNext(file, in, Header.class, "the header");
    StoredFormat.requireReadable(file, header.format());
    NodeKeys.Shared keys = header.keys(); // The keys for secrets (vault, payloads) and events.
    if (keys == null || !isKey(keys.vault()) || !isKey(keys.journal()) || keys.payloads() == null) {
      throw damaged(file, "the header lacks the keys of the swarm");
    }
    if (header.events() < 0
        || header.startOrNone().index() < 0
        || header.startOrNone().index() > header.events()) {
      throw damaged(file, "the header announces " + header.events() + " events");
    }
  }

  private static boolean isKey(byte @Nullable [] key) {
    return key != null && key.length == KEY_BYTES;
  }

  Header header() {
    return header;
  }

  void readEvents(Consumer<List<CopiedEvent>> consumer) throws IOException {
    List<CopiedEvent> batch = new ArrayList<>();
    long bytes = 0;
    for (long index = 0; index < header.events(); ) {
      CopiedEvent event = readEvent(index + 1);
      index = event.index();
      batch.add(event);
      bytes += event.sealed().length; // sealed: the encrypted payload
      if (batch.size() == BATCH_SIZE || bytes >= BATCH_BYTES || index == header.events()) {
        consumer.accept(List.copyOf(batch));
        batch.clear();
        bytes = 0;
      }
    }
    // Only reading to the end verifies the last encrypted block and the gzip checksum.
    if (read(file, "its end", () -> Optional.ofNullable(in.nextToken())).isPresent()) {
      throw damaged(file, "something follows event " + header.events() + ", the last one");
    }
  }

  private CopiedEvent readEvent(long index) throws IOException {
    String name = "event " + index + " of " + header.events();
    CopiedEvent event = readNext(file, in, CopiedEvent.class, name);
    // Indexes may skip the archived events, of which the header's "start" is the last.
    if (event.index() < index
        || event.index() > Math.max(index, header.startOrNone().index() + 1)) {
      throw damaged(file, name + " has the index " + event.index());
    }
    if (event.persistenceId() == null
        || event.writer() == null
        || event.adapterManifest() == null
        || event.manifest() == null
        || event.sealed() == null) {
      throw damaged(file, name + " is incomplete");
    }
    return event;
  }

  private static <T> T readNext(Path file, JsonParser in, Class<T> type, String name)
      throws IOException {
    if (!read(file, name, () -> in.nextToken() == JsonToken.START_OBJECT)) {
      throw damaged(file, name + " is missing");
    }
    return read(file, name, () -> in.readValueAs(type));
  }

  private interface IoSupplier<T> {
    T get() throws IOException;
  }

  private static <T> T read(Path file, String name, IoSupplier<T> supplier) throws IOException {
    try {
      return supplier.get();
    } catch (JacksonException | PayloadException | ZipException | EOFException e) {
      // The cause is dropped because its message could quote a key.
      throw damaged(file, name + " cannot be read");
    }
  }

  static StartupException damaged(Path file, String problem) {
    return new StartupException(
        file + " is damaged: " + problem + " (expected: an unchanged file of 'skep backup')");
  }
}
