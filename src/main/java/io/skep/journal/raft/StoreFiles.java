package io.skep.journal.raft;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Slice;

/** The RocksDB database of the event store, with its options and five column families. */
final class StoreFiles implements AutoCloseable {
  private static final long MEBIBYTE = 1L << 20;
  private static final long CACHE_BYTES = 16 * MEBIBYTE;
  private static final long WRITE_BUFFER_BYTES = 32 * MEBIBYTE;
  private static final int BLOOM_BITS_PER_KEY = 12;
  private static final int READ_BATCH_SIZE = 256;

  private final List<AutoCloseable> resources;
  private final RocksDB db;
  private final boolean readOnly;
  private final List<ColumnFamilyHandle> families;

  private StoreFiles(
      List<AutoCloseable> resources,
      RocksDB db,
      List<ColumnFamilyHandle> families,
      boolean readOnly) {
    this.readOnly = readOnly;
    this.resources = resources;
    this.db = db;
    this.families = families;
  }

  /** Opens the database. An existing one is opened read-only if the disk is full or read-only. */
  static StoreFiles open(Path directory) throws RocksDBException {
    loadLibrary();
    try {
      return open(directory, false);
    } catch (RocksDBException e) {
      if (DiskSpace.isFullOrReadOnly(e) && Files.exists(directory.resolve("CURRENT"))) {
        return open(directory, true);
      }
      throw e;
    }
  }

  /** Loads the native library. Skep's packages ship it as a file; else RocksDB unpacks it. */
  private static void loadLibrary() throws RocksDBException {
    try {
      // Called first, because a failed RocksDB.loadLibrary makes its next caller wait forever.
      NativeLibraryLoader.getInstance().loadLibrary(System.getenv("ROCKSDB_SHAREDLIB_DIR"));
    } catch (IOException | RuntimeException | UnsatisfiedLinkError e) {
      throw new RocksDBException(
          "RocksDB's library does not load from %s: %s (expected: a temporary directory with free space and without noexec; name one with SKEP_JAVA_OPTS=-Djava.io.tmpdir=DIR)"
              .formatted(System.getProperty("java.io.tmpdir"), e.getMessage()));
    }
    RocksDB.loadLibrary();
    deleteUnpackedLibrary();
  }

  /** RocksDB deletes its temporary copy only in a shutdown hook, which Skep never runs. */
  private static void deleteUnpackedLibrary() {
    try (Stream<String> mapped =
        Files.lines(Path.of("/proc/self/maps"), StandardCharsets.ISO_8859_1)) {
      for (String line :
          mapped.filter(each -> each.matches(".*/librocksdbjni\\d+\\.so")).toList()) {
        Files.deleteIfExists(Path.of(line.substring(line.indexOf('/'))));
      }
    } catch (IOException | InvalidPathException e) {
      // The copy stays, which only costs space.
    }
  }

  private static StoreFiles open(Path directory, boolean readOnly) throws RocksDBException {
    var cache = new LRUCache(CACHE_BYTES);
    var bloom = new BloomFilter(BLOOM_BITS_PER_KEY, false);
    var unfiltered = options(new BlockBasedTableConfig().setBlockCache(cache));
    var withBloom =
        options(new BlockBasedTableConfig().setBlockCache(cache).setFilterPolicy(bloom));
    var dbOptions =
        new DBOptions()
            .setCreateIfMissing(true)
            .setCreateMissingColumnFamilies(true)
            .setAtomicFlush(true)
            // On a full disk, preallocating the manifest would take the space freed for Raft.
            .setAllowFAllocate(false)
            .setDbWriteBufferSize(WRITE_BUFFER_BYTES)
            .setMaxBackgroundJobs(2)
            .setParanoidChecks(true)
            .setMaxOpenFiles(-1)
            .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
            .setKeepLogFileNum(2)
            .setMaxLogFileSize(MEBIBYTE);
    var descriptors =
        List.of(
            family("default", unfiltered),
            family("events", unfiltered),
            family("entities", withBloom),
            family("replay", withBloom),
            family("snapshots", unfiltered));
    var handles = new ArrayList<ColumnFamilyHandle>();
    var resources =
        new ArrayList<AutoCloseable>(List.of(cache, bloom, unfiltered, withBloom, dbOptions));
    try {
      var db =
          readOnly
              ? RocksDB.openReadOnly(dbOptions, directory.toString(), descriptors, handles)
              : RocksDB.open(dbOptions, directory.toString(), descriptors, handles);
      resources.add(db);
      resources.addAll(handles);
      return new StoreFiles(resources, db, handles, readOnly);
    } catch (RocksDBException e) {
      closeAll(resources);
      throw e;
    }
  }

  boolean isReadOnly() {
    return readOnly;
  }

  RocksDB db() {
    return db;
  }

  List<ColumnFamilyHandle> families() {
    return families;
  }

  /** Holds the store's own state, as a {@link StoreState}. */
  ColumnFamilyHandle meta() {
    return families.get(0);
  }

  /** Maps the log index to the event. */
  ColumnFamilyHandle events() {
    return families.get(1);
  }

  /** Maps the persistence id of an event-sourced entity to its latest sequence numbers. */
  ColumnFamilyHandle entities() {
    return families.get(2);
  }

  /** Maps persistence id and sequence number to the log index. */
  ColumnFamilyHandle sequenceIndex() {
    return families.get(3);
  }

  /** Maps persistence id and sequence number to the snapshot. */
  ColumnFamilyHandle snapshots() {
    return families.get(4);
  }

  /** The size of the events that are only in memtables. */
  long unflushedBytes() {
    return property(events(), "rocksdb.cur-size-all-mem-tables");
  }

  long liveSstBytes() {
    long sum = 0;
    for (var family : families) {
      sum += property(family, "rocksdb.live-sst-files-size");
    }
    return sum;
  }

  private long property(ColumnFamilyHandle family, String name) {
    try {
      return db.getLongProperty(family, name);
    } catch (RocksDBException e) {
      throw new StoreFailedException("cannot read " + name, e);
    }
  }

  /** An entity's first stored events in a range of sequence numbers, up to about maxBytes. */
  List<EventStore.IndexedRow> eventsOf(String persistenceId, long from, long to, long maxBytes)
      throws RocksDBException {
    var found = new ArrayList<EventStore.IndexedRow>();
    long bytes = 0;
    for (long first = from;
        first <= to;
        first = nextSequenceNr(persistenceId, first + READ_BATCH_SIZE, to)) {
      for (long index : indexes(persistenceId, first, Math.min(to, first + READ_BATCH_SIZE - 1))) {
        var row = db.get(events(), StoreKeys.event(index));
        if (row != null) {
          found.add(new EventStore.IndexedRow(index, EventRow.of(row)));
          bytes += row.length;
        }
        if (bytes > maxBytes) {
          break;
        }
      }
      if (!found.isEmpty()) {
        break;
      }
    }
    return found;
  }

  /** The entity's first stored sequence number in the range; above {@code to} if there is none. */
  private long nextSequenceNr(String persistenceId, long from, long to) throws RocksDBException {
    if (from > to) {
      return from;
    }
    try (var upper = new Slice(StoreKeys.sequenceKey(persistenceId, to + 1));
        var options = new ReadOptions().setIterateUpperBound(upper);
        var iterator = db.newIterator(sequenceIndex(), options)) {
      iterator.seek(StoreKeys.sequenceKey(persistenceId, from));
      iterator.status();
      return iterator.isValid() ? StoreKeys.sequenceNr(iterator.key()) : to + 1;
    }
  }

  private List<Long> indexes(String persistenceId, long from, long to) throws RocksDBException {
    var keys = new ArrayList<byte[]>();
    for (long number = from; number <= to; number++) {
      keys.add(StoreKeys.sequenceKey(persistenceId, number));
    }
    var indexes = new ArrayList<Long>(keys.size());
    for (var index : db.multiGetAsList(Collections.nCopies(keys.size(), sequenceIndex()), keys)) {
      if (index != null) {
        indexes.add(new ByteReader(index).varLong());
      }
    }
    return indexes;
  }

  List<SnapshotRow> snapshots(String persistenceId, long from, long to) throws RocksDBException {
    var first = StoreKeys.sequenceKey(persistenceId, from);
    var found = new ArrayList<SnapshotRow>();
    try (var lower = new Slice(first);
        var options = new ReadOptions().setIterateLowerBound(lower);
        var iterator = db.newIterator(snapshots(), options)) {
      iterator.seekForPrev(StoreKeys.sequenceKey(persistenceId, to));
      for (; iterator.isValid() && StoreKeys.isSameEntity(first, iterator.key()); iterator.prev()) {
        found.add(SnapshotRow.of(StoreKeys.sequenceNr(iterator.key()), iterator.value()));
      }
      iterator.status();
    }
    return found;
  }

  @Override
  public void close() {
    closeAll(resources);
  }

  private static ColumnFamilyOptions options(BlockBasedTableConfig table) {
    return new ColumnFamilyOptions()
        .setTableFormatConfig(table.setFormatVersion(6))
        .setCompressionType(CompressionType.NO_COMPRESSION);
  }

  private static ColumnFamilyDescriptor family(String name, ColumnFamilyOptions options) {
    return new ColumnFamilyDescriptor(name.getBytes(StandardCharsets.US_ASCII), options);
  }

  private static void closeAll(List<AutoCloseable> resources) {
    for (int i = resources.size() - 1; i >= 0; i--) {
      closeOne(resources.get(i));
    }
  }

  private static void closeOne(AutoCloseable resource) {
    try {
      resource.close();
    } catch (Exception e) {
      throw new IllegalStateException("cannot release " + resource, e);
    }
  }
}
