package io.skep.journal.raft;

import io.skep.journal.AesGcmCipher;
import io.skep.journal.EventLog;
import io.skep.journal.JournalUnavailableException;
import io.skep.journal.LogStart;
import io.skep.journal.PayloadCipher;
import io.skep.journal.PayloadCodec;
import io.skep.journal.StoredEvent;
import io.skep.journal.SwarmJournal;
import io.skep.raft.GroupConfig;
import io.skep.raft.Leadership;
import io.skep.raft.Managers;
import io.skep.raft.group.GroupStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * The embedded event journal of a manager: events are encrypted, replicated through Raft and stored
 * in RocksDB.
 *
 * <p>Thread-safe. Writes complete on the thread that applies the log, so callbacks must be fast.
 */
public final class RaftJournal implements SwarmJournal {

  /** The limit per operation, as the digest of each erased event takes about 36 bytes in Raft. */
  private static final int MAX_DIGESTS_PER_OPERATION = 5_000;

  private final EventStore store;
  private final EntryApplier applier;
  private final StoreEventLog log;
  private final EventReader reader;
  private final PayloadCipher cipher;
  private final PayloadCodec codec;
  private final JournalServer server;
  private final EntityWrites entities = new EntityWrites(this);
  private volatile LongConsumer writeLatencyListener = nanos -> {};

  private RaftJournal(
      EventStore store,
      EntryApplier applier,
      PayloadCipher cipher,
      PayloadCodec codec,
      RaftJournalConfig config,
      DiskSpace disk,
      DiskReserve reserve) {
    this.store = store;
    this.applier = applier;
    this.cipher = cipher;
    this.codec = codec;
    this.reader = new EventReader(cipher, codec);
    this.log = new StoreEventLog(store, applier, reader);
    this.server = new JournalServer(config, store, applier, log, disk, reserve);
  }

  /**
   * Opens or creates the journal, and starts the Raft member. Writes wait until this manager leads.
   *
   * @throws IOException if the disk fails, the key is missing, or another process uses the
   *     directory
   * @throws io.skep.raft.ratis.LogCorruptException if the log is damaged, with file and offset
   */
  public static RaftJournal open(RaftJournalConfig config, PayloadCodec codec) throws IOException {
    Files.createDirectories(config.dir());
    boolean isNew = !Files.exists(config.storeDir().resolve("CURRENT")); // RocksDB's file
    var cipher = new AesGcmCipher(key(config, isNew));
    var disk = new DiskSpace(config.dir(), config.limits().minFreeBytes());
    var reserve =
        new DiskReserve(
            config.reserveDir(),
            disk,
            config.hasDiskReserve() ? config.limits().minFreeBytes() : 0);
    if (!disk.isEnough()) {
      var _ = reserve.releaseFor(DiskReserve.FILE_BYTES); // deletes ballast files to free space
    }
    var store = StoreRepair.open(config); // rebuilds a corrupt store from the Raft log
    try {
      var journal =
          new RaftJournal(store, new EntryApplier(store), cipher, codec, config, disk, reserve);
      journal.server.start(isNew);
      return journal;
    } catch (IOException | RuntimeException e) {
      store.close();
      throw e;
    }
  }

  /** The number of managers in the stored Raft configuration of a stopped journal; 0 if none. */
  public static int memberCount(Path journalDir) throws IOException {
    return GroupStorage.memberCount(
        GroupConfig.standalone(journalDir.resolve("raft"), "reader").groupDir());
  }

  private static byte[] key(RaftJournalConfig config, boolean isNew) throws IOException {
    var swarmKey = config.key();
    return swarmKey.isPresent()
        ? swarmKey.get().bytes()
        : DirectoryKey.load(config.keysDir(), isNew);
  }

  @Override
  public Managers managers() {
    return server.managers();
  }

  @Override
  public EventLog log() {
    return log;
  }

  @Override
  public Leadership leadership() {
    return server.leadership();
  }

  @Override
  public Optional<JournalUnavailableException> whyUnavailable() {
    return server.unavailable();
  }

  @Override
  public CompletionStage<Void> releaseDiskReserve() {
    return server.releaseDiskReserve();
  }

  @Override
  public CompletableFuture<Void> awaitPendingWrites() {
    return server.groupCommit().whenDrained();
  }

  @Override
  public Duration oldestWriteAge() {
    return server.groupCommit().oldestWriteAge();
  }

  @Override
  public CompletionStage<OptionalLong> lastIndexIfLeader() {
    // A confirmed leader has applied all entries of earlier terms.
    return managers()
        .confirmLeadership()
        .thenApply(
            leaderTerm ->
                leaderTerm == 0 ? OptionalLong.empty() : OptionalLong.of(log.lastIndex()));
  }

  @Override
  public void notifyOfCommits(String manager) {
    server.commitNotifier().notifyNow(manager);
  }

  @Override
  public void setLatencyListener(LongConsumer listener) {
    writeLatencyListener = listener;
  }

  @Override
  public PayloadCipher cipher() {
    return cipher;
  }

  @Override
  public CompletionStage<?> removePayloads(String persistenceId, long toIndex) {
    // EmptyEvents replaces payloads by their digests, and hides the events from recovery.
    var operations = new ArrayList<Operation>();
    eventsOf(persistenceId, 1, Long.MAX_VALUE)
        .map(reader::event)
        .takeWhile(event -> event.index() <= toIndex)
        .map(event -> Map.entry(event.sequenceNr(), digest(event)))
        .gather(Gatherers.windowFixed(MAX_DIGESTS_PER_OPERATION))
        .forEach(
            batch ->
                operations.add(
                    new Operation.EmptyEvents(
                        persistenceId,
                        batch.getLast().getKey(),
                        batch.stream().map(Map.Entry::getValue).toList())));
    CompletableFuture<Void> written = CompletableFuture.completedFuture(null);
    for (var operation : operations) {
      written =
          written
              .thenCompose(done -> write(operation))
              .thenAccept(RaftWriteJournal::requireApplied);
    }
    return written;
  }

  @Override
  public CompletionStage<?> removePayloadsAt(String persistenceId, List<Long> indexes) {
    var digests =
        indexes.stream()
            .flatMap(index -> log.get(index).stream())
            .map(RaftJournal::digest)
            .toList();
    // Sequence number 0 hides no events from recovery.
    return write(new Operation.EmptyEvents(persistenceId, 0, digests))
        .thenAccept(RaftWriteJournal::requireApplied);
  }

  @Override
  public boolean canArchive() {
    return true;
  }

  @Override
  public CompletionStage<?> removeArchived(LogStart start, List<Long> indexes) {
    return write(new Operation.RemoveEvents(start, indexes))
        .thenAccept(RaftWriteJournal::requireApplied);
  }

  private static Operation.Digest digest(StoredEvent event) {
    return new Operation.Digest(event.index(), event.digest());
  }

  @Override
  public OptionalLong storedBytes() {
    return OptionalLong.of(server.storedBytes());
  }

  @Override
  public OptionalLong flushedBytes() {
    return OptionalLong.of(server.flushedBytes());
  }

  /** Completes when entities can recover, because all acknowledged events are in the store. */
  CompletableFuture<Void> caughtUp() {
    return server.caughtUp();
  }

  CompletableFuture<OperationResult> write(Operation operation) {
    long startNanos = System.nanoTime();
    CompletableFuture<OperationResult> done =
        server.groupCommit().enqueue(LogEntry.encode(operation));
    var _ =
        done.thenAccept(
            operationResult -> {
              if (operationResult instanceof OperationResult.Done) {
                writeLatencyListener.accept(System.nanoTime() - startNanos);
              }
            });
    return done;
  }

  @Override
  public Optional<CompletionStage<?>> writeFirstEvents(
      String persistenceId, List<?> events, BooleanSupplier hasNoActor) {
    return entities.writeFirstEvents(persistenceId, events, hasNoActor);
  }

  EntityWrites entityWrites() {
    return entities;
  }

  EntityHead head(String persistenceId) {
    return applier.head(persistenceId); // its latest sequence numbers
  }

  PayloadBody encryptEvent(Object payload, String persistenceId, long sequenceNr) {
    return encrypt(payload, EventRow.associatedData(persistenceId, sequenceNr));
  }

  PayloadBody encryptSnapshot(Object payload, String persistenceId, long sequenceNr) {
    return encrypt(payload, SnapshotRow.associatedData(persistenceId, sequenceNr));
  }

  /** The events of an entity that are not deleted, in order; both bounds are inclusive. */
  Stream<EventStore.IndexedRow> eventsOf(String persistenceId, long from, long to) {
    var entityHead = head(persistenceId);
    long first = Math.max(from, entityHead.deletedTo() + 1);
    return store.eventsOf(persistenceId, first, Math.min(to, entityHead.highestSequenceNr()));
  }

  /** The snapshots of an entity, the newest first. */
  List<SnapshotRow> snapshotsOf(String persistenceId, long from, long to) {
    return store.snapshots(persistenceId, from, to);
  }

  EventReader reader() {
    return reader;
  }

  private PayloadBody encrypt(Object payload, String associatedData) {
    var encoded = codec.encode(payload);
    return new PayloadBody(
        encoded.serializerId(), encoded.manifest(), cipher.seal(encoded.bytes(), associatedData));
  }

  /** Refuses new writes, fails the waiting ones, flushes the store and closes it. */
  @Override
  public void close() {
    log.close();
    server.close();
    store.close();
  }
}
