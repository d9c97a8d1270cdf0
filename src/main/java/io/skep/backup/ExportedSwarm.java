package io.skep.backup;

import com.typesafe.config.Config;
import io.skep.audit.proof.EventRecord;
import io.skep.audit.proof.ExportVerifier;
import io.skep.audit.proof.ExportedEvent;
import io.skep.audit.proof.ForgedException;
import io.skep.journal.AesGcmCipher;
import io.skep.journal.EmptiedPayload;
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

/**
 * A file written by {@code skep export}. It has no keys, so secrets and configs have lost their
 * content.
 *
 * @param cipher encrypts the events while they are on disk
 */
record ExportedSwarm(Path file, PayloadCipher cipher) implements PastSource {
  private static final int BATCH = 1_000;
  private static final String WRITER = "export";

  static ExportedSwarm of(Path file, SecureRandom random) {
    byte[] key = new byte[32];
    random.nextBytes(key);
    return new ExportedSwarm(file, new AesGcmCipher(key));
  }

  /** Verifies the file, then reads its events into a journal of their own. */
  @Override
  public EventSource events(Config all, Path work) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      ExportVerifier.verify(in, List.of(), null, (events, size) -> {});
    } catch (ForgedException e) {
      throw new StartupException("--export: " + file + ": " + e.getMessage(), e);
    }
    return TemporaryJournal.fill(work, this::read);
  }

  private void read(EventTarget journal) throws IOException {
    List<CopiedEvent> batch = new ArrayList<>();
    long[] terms = {0};
    try (InputStream in = Files.newInputStream(file)) {
      ExportedEvent.readAll(
          in,
          next -> {
            batch.add(event(next, terms));
            if (batch.size() == BATCH) {
              journal.add(batch);
              batch.clear();
            }
          });
    } catch (ForgedException e) {
      throw new StartupException("--export: " + file + " has changed: " + e.getMessage(), e);
    }
    if (!batch.isEmpty()) {
      journal.add(batch);
    }
  }

  /**
   * Converts an event to the form of a journal.
   *
   * @param terms has the number of terms so far, which the export does not have
   */
  private CopiedEvent event(ExportedEvent exported, long[] terms) {
    EventRecord event = exported.event();
    byte[] payload = exported.payload();
    boolean isTerm = event.entity().equals(TermOpened.PERSISTENCE_ID);
    if (payload != null && !isTerm) {
      return CopiedEvent.sealed(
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
    return new CopiedEvent(
        event.index(),
        event.term(),
        event.time().toEpochMilli(),
        event.entity(),
        isTerm ? ++terms[0] : event.number(),
        WRITER,
        "",
        event.serializer(),
        event.manifest(),
        payload == null
            ? EmptiedPayload.of(HexFormat.of().parseHex(event.payload()))
            : new TermOpened(event.term(), new String(payload, StandardCharsets.UTF_8)).toBytes());
  }

  @Override
  public NodeKeys keysFor(Path restored, SecureRandom random) {
    NodeKeys keys = NodeKeys.empty(restored);
    keys.found(random);
    return keys;
  }

  @Override
  public boolean hasOldKeys() {
    return false;
  }
}
