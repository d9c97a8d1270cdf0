package io.skep.backup;

import com.typesafe.config.Config;
import io.skep.audit.archive.Archive;
import io.skep.audit.archive.Piece;
import io.skep.audit.proof.EventRecord;
import io.skep.audit.proof.ExportVerifier;
import io.skep.audit.proof.ExportVerifier.Verified;
import io.skep.audit.proof.ExportedEvent;
import io.skep.audit.proof.VerificationException;
import io.skep.external.files.Directories;
import io.skep.journal.AesGcmCipher;
import io.skep.journal.EmptiedPayload;
import io.skep.journal.LogStart;
import io.skep.journal.PayloadCipher;
import io.skep.journal.TermOpened;
import io.skep.journal.copy.CopiedEvent;
import io.skep.journal.copy.EventSource;
import io.skep.journal.copy.EventTarget;
import io.skep.node.NodeKeys;
import io.skep.node.StartupException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Supplier;

/**
 * A restore source that reads a file written by {@code skep export}, or a file ({@link Piece}) of
 * the archive of old events. Neither contains keys, so the content of secrets and configs is lost.
 *
 * @param cipher encrypts the events in the temporary journal, with a random key
 */
record ExportedSwarm(ExportFile file, PayloadCipher cipher) implements RestoreSource {
  private static final int BATCH_SIZE = 1_000;
  private static final int BATCH_BYTES = 16 << 20;
  private static final String WRITER = "export";

  /** Passes the file's content to a reader; the message of a failure names the file. */
  interface ExportFile {
    <T> T read(Archive.Reader<T> reader) throws IOException, VerificationException;

    /** Throws if the content does not match the file's name. */
    default void verifyName(Verified content) throws VerificationException {}

    static ExportFile plain(Path file) {
      return new ExportFile() {
        @Override
        public <T> T read(Archive.Reader<T> reader) throws IOException, VerificationException {
          try (InputStream in = Files.newInputStream(file)) {
            return reader.read(in);
          } catch (VerificationException e) {
            throw new VerificationException(file + ": " + e.getMessage());
          }
        }
      };
    }

    static ExportFile of(Archive archive, Piece piece) {
      return new ExportFile() {
        @Override
        public <T> T read(Archive.Reader<T> reader) throws VerificationException {
          return archive.read(piece, reader);
        }

        @Override
        public void verifyName(Verified content) throws VerificationException {
          piece.requireMatches(content);
        }
      };
    }
  }

  static ExportedSwarm of(ExportFile file, SecureRandom random) {
    byte[] key = new byte[32];
    random.nextBytes(key);
    return new ExportedSwarm(file, new AesGcmCipher(key));
  }

  /** Opens an export or, if the file is named like one, an archive file, which needs keys. */
  static ExportedSwarm of(Path file, Supplier<String> keys, SecureRandom random) {
    return of(
        Piece.parse(String.valueOf(file.getFileName()))
            .map(
                piece ->
                    ExportFile.of(
                        new Archive(
                            Directories.parent(file),
                            List.of(keys.get().strip().split("\\s+")),
                            List.of(piece)),
                        piece))
            .orElseGet(() -> ExportFile.plain(file)),
        random);
  }

  @Override
  public EventSource events(Config config, Path workDir) throws IOException {
    try {
      return read(workDir);
    } catch (VerificationException e) {
      throw new StartupException("--export: " + e.getMessage(), e);
    }
  }

  /**
   * Verifies the file, then loads its events into a temporary journal. The snapshot of the state at
   * the file's start may have been logged after the file's last event; the events that hold that
   * snapshot are then stored beyond the journal's last index.
   */
  TemporaryJournal read(Path workDir) throws IOException, VerificationException {
    // Without trusted keys, this proves only that the file is complete and undamaged.
    Verified verified = file.read(in -> ExportVerifier.verify(in, List.of(), null, (_, _) -> {}));
    file.verifyName(verified);
    long last = verified.checkpoint().size(); // One Merkle leaf for each event.
    TemporaryJournal journal = TemporaryJournal.create(workDir, last);
    try {
      List<CopiedEvent> later =
          file.read(in -> copy(in, verified.start().archivedIndex(), last, journal.target()));
      journal.target().add(later);
      return journal;
    } catch (IOException | VerificationException | RuntimeException e) {
      journal.close();
      throw e;
    }
  }

  /** Copies the events up to index {@code last} to the journal, and returns the later ones. */
  private List<CopiedEvent> copy(InputStream in, long archivedIndex, long last, EventTarget journal)
      throws IOException, VerificationException {
    List<CopiedEvent> batch = new ArrayList<>();
    List<CopiedEvent> later = new ArrayList<>();
    long[] termCount = {0};
    long[] batchBytes = {0};
    journal.startAt(new LogStart(archivedIndex, 0));
    ExportedEvent.readAll(
        in,
        next -> {
          CopiedEvent event = toJournalEvent(next, termCount);
          (event.index() > last ? later : batch).add(event);
          if (event.index() == archivedIndex + 1) {
            journal.startAt(new LogStart(archivedIndex, event.writtenAt()));
          }
          batchBytes[0] += event.sealed().length;
          if (batch.size() == BATCH_SIZE || batchBytes[0] > BATCH_BYTES) {
            journal.add(batch);
            batch.clear();
            batchBytes[0] = 0;
          }
        });
    journal.add(batch);
    return later;
  }

  /** Exports omit the sequence numbers of events that open a Raft term, so this counts them. */
  private CopiedEvent toJournalEvent(ExportedEvent exported, long[] termCount) {
    EventRecord event = exported.event();
    byte[] payload = exported.payload();
    boolean opensTerm = event.entity().equals(TermOpened.PERSISTENCE_ID);
    if (payload != null && !opensTerm) {
      return CopiedEvent.encrypted(
          event.index(),
          event.term(),
          event.time().toEpochMilli(),
          event.entity(),
          event.number(),
          WRITER,
          event.serializer(),
          event.manifest(),
          payload,
          cipher);
    }
    // An erased ("emptied") event has no payload; event.payload() is the lost one's SHA-256.
    return new CopiedEvent(
        event.index(),
        event.term(),
        event.time().toEpochMilli(),
        event.entity(),
        opensTerm ? ++termCount[0] : event.number(),
        WRITER,
        "",
        event.serializer(),
        event.manifest(),
        payload == null
            ? EmptiedPayload.of(HexFormat.of().parseHex(event.payload()))
            : new TermOpened(event.term(), new String(payload, StandardCharsets.UTF_8)).toBytes());
  }

  @Override
  public NodeKeys createKeys(Path restored, SecureRandom random) {
    NodeKeys keys = NodeKeys.createEmpty(restored);
    keys.createManagerKeys(random);
    return keys;
  }

  @Override
  public boolean hasOldKeys() {
    return false;
  }
}
