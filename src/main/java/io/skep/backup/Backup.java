package io.skep.backup;

import com.exceptionfactory.jagged.PayloadException;
import com.exceptionfactory.jagged.RecipientStanzaWriter;
import com.exceptionfactory.jagged.framework.stream.StandardEncryptingChannelFactory;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SequenceWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import com.typesafe.config.Config;
import io.skep.external.files.AgeStreams;
import io.skep.journal.AesGcmCipher;
import io.skep.journal.LogStart;
import io.skep.journal.PayloadCipher;
import io.skep.journal.copy.CopiedEvent;
import io.skep.journal.copy.EventSource;
import io.skep.node.NodeKeys;
import io.skep.node.StartupException;
import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/**
 * A backup file, which holds everything needed to restore a swarm. It is encrypted with <a
 * href="https://age-encryption.org/v1">age</a>, so the host that writes it needs only a public key.
 * Inside is a gzipped sequence of CBOR values: a {@link Header}, then each {@link CopiedEvent}.
 */
final class Backup implements RestoreSource {
  /** Allows long strings: one in the header holds all secrets' keys, and grows on removals. */
  private static final StreamReadConstraints LIMITS =
      StreamReadConstraints.builder().maxStringLength(NodeKeys.Shared.MAX_BYTES).build();

  static final ObjectMapper CBOR =
      CBORMapper.builder(CBORFactory.builder().streamReadConstraints(LIMITS).build())
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .disable(MapperFeature.AUTO_DETECT_IS_GETTERS)
          .disable(SerializationFeature.FLUSH_AFTER_WRITE_VALUE)
          .build();

  /**
   * The first value in a backup.
   *
   * @param format the version of the swarm's storage format
   * @param events the index of the last event
   * @param keys the encryption keys that all managers share, for the events and the secrets
   * @param output the last log lines of failed tasks, encrypted; null in backups of earlier
   *     releases
   * @param start the last event that is archived and so not in the backup; null if there is none
   */
  record Header(
      int format,
      long events,
      NodeKeys.Shared keys,
      @Nullable List<String> output,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable LogStart start) {
    LogStart startOrNone() {
      return start == null ? LogStart.NONE : start;
    }
  }

  private final Path file;
  private final List<String> keys;
  private final Header header;

  /**
   * Opens a backup and reads its header. The keys are age secret keys, separated by whitespace.
   * Throws {@link StartupException} if none fits, or this release cannot read the file as a backup.
   */
  Backup(Path file, String keys) throws IOException {
    this.file = file;
    this.keys = List.of(keys.strip().split("\\s+"));
    try (FileChannel channel = FileChannel.open(file);
        JsonParser in = decrypt(channel)) {
      this.header = new BackupContent(file, in).header();
    }
  }

  /** Writes a new file. {@code abortCheck} runs before each batch, and aborts by throwing. */
  static void write(
      Path file,
      List<RecipientStanzaWriter> recipients,
      Header header,
      EventSource events,
      Runnable abortCheck)
      throws IOException {
    try (FileChannel channel =
            FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        SequenceWriter out =
            CBOR.writer()
                .writeValues(
                    new GZIPOutputStream(
                        Channels.newOutputStream(
                            new StandardEncryptingChannelFactory()
                                .newEncryptingChannel(channel, recipients))))) {
      out.write(header);
      for (long lastWritten = 0; lastWritten < header.events(); ) {
        abortCheck.run();
        List<CopiedEvent> batch =
            events.readAfter(lastWritten).stream()
                .filter(event -> event.index() <= header.events())
                .toList();
        if (batch.isEmpty()) {
          throw new IOException(
              "event " + (lastWritten + 1) + " is not on this manager's disk yet");
        }
        out.writeAll(batch);
        lastWritten = batch.getLast().index();
      }
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot encrypt: " + e.getMessage(), e);
    }
  }

  private JsonParser decrypt(FileChannel channel) throws IOException {
    try {
      return CBOR.createParser(new GZIPInputStream(AgeStreams.decrypting(channel, keys)));
    } catch (AgeStreams.WrongKeyException e) {
      throw new StartupException(
          file
              + " does not open with this key (expected: a file of 'skep backup', and its AGE-SECRET-KEY-1...)",
          e);
    } catch (PayloadException | ZipException | EOFException e) {
      throw BackupContent.damaged(file, "its beginning cannot be read");
    }
  }

  @Override
  public PayloadCipher cipher() {
    return new AesGcmCipher(header.keys().journal());
  }

  @Override
  public EventSource events(Config config, Path workDir) throws IOException {
    TemporaryJournal journal = TemporaryJournal.create(workDir, header.events());
    try {
      journal.target().startAt(header.startOrNone());
      read(journal.target()::add);
      return journal;
    } catch (IOException | RuntimeException e) {
      journal.close();
      throw e;
    }
  }

  void read(Consumer<List<CopiedEvent>> consumer) throws IOException {
    try (FileChannel channel = FileChannel.open(file);
        JsonParser in = decrypt(channel)) {
      new BackupContent(file, in).readEvents(consumer);
    }
  }

  @Override
  public NodeKeys createKeys(Path restoredDir, SecureRandom random) throws IOException {
    NodeKeys keys = NodeKeys.createEmpty(restoredDir);
    try {
      keys.installShared(header.keys());
    } catch (IllegalArgumentException e) {
      throw BackupContent.damaged(file, "the keys of secrets and configs cannot be read");
    }
    keys.replaceJournalKey(random);
    return keys;
  }

  @Override
  public List<String> failedTaskOutput() {
    List<String> output = header.output();
    return output == null ? List.of() : output.stream().filter(Objects::nonNull).toList();
  }

  @Override
  public boolean hasOldKeys() { // those that decrypt the secrets inside its events
    return true;
  }
}
