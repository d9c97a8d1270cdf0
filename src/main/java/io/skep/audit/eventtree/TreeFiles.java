package io.skep.audit.eventtree;

import io.skep.audit.proof.CompactRange;
import io.skep.audit.proof.Hash;
import io.skep.audit.proof.SubtreeHashes;
import io.skep.audit.proof.TilePath;
import io.skep.external.files.AtomicFile;
import io.skep.external.files.Directories;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the hashes of the event log's Merkle tree in one append-only file per tile level. A tile
 * is 256 hashes, and level n holds the hashes at tree height 8n. One thread may append; any may
 * read.
 *
 * <p>The file {@code frontier} records the tree size up to which the hashes are synced. After a
 * crash the tree resumes at that size, and overwrites anything beyond it in the level files.
 *
 * <p>Once events have moved to the archive, each level's file starts with the tile that covers the
 * first unarchived event. That suffices for the root, and for proofs about later events.
 */
final class TreeFiles implements SubtreeHashes {
  private static final Logger LOG = LoggerFactory.getLogger(TreeFiles.class);
  private static final String FRONTIER = "frontier";
  private static final String FORMAT = "skep-tree/1";

  /** The format of a tree whose first leaves are archived. */
  private static final String FORMAT_WITH_ARCHIVE = "skep-tree/2";

  /** How many leaves may be appended between syncs, and so be hashed again after a crash. */
  private static final long MAX_UNSAVED_LEAVES = 1 << 14;

  private final Path directory;
  private volatile CompactRange range;
  private long savedSize;

  /** The number of archived leaves, a multiple of the tile width. */
  private volatile long archivedLeaves;

  private TreeFiles(Path directory, long archivedLeaves, CompactRange range) {
    this.archivedLeaves = archivedLeaves;
    this.directory = directory;
    this.range = range;
    this.savedSize = range.size();
  }

  /** Opens the tree in a directory. Starts an empty tree if it is missing or damaged. */
  static TreeFiles open(Path directory) throws IOException {
    Files.createDirectories(directory);
    Path frontier = directory.resolve(FRONTIER);
    if (Files.exists(frontier)) {
      try {
        TreeFiles found = read(directory, Files.readString(frontier).lines().toList());
        found.checkFrontier();
        return found;
      } catch (IllegalArgumentException | UncheckedIOException damaged) {
        LOG.warn(
            "the tree in {} is damaged and will be built anew: {}", directory, damaged.toString());
      }
    }
    return new TreeFiles(directory, 0, CompactRange.empty());
  }

  private static TreeFiles read(Path directory, List<String> lines) {
    // Lines: the format, the archived leaves (format 2 only), the size, then one peak each.
    int headerLines = lines.indexOf(FORMAT_WITH_ARCHIVE) == 0 ? 3 : 2;
    if (lines.size() < headerLines || (headerLines == 2 && !lines.getFirst().equals(FORMAT))) {
      throw new IllegalArgumentException(FRONTIER + " (expected: " + FORMAT + ")");
    }
    return new TreeFiles(
        directory,
        headerLines == 2 ? 0 : Long.parseLong(lines.get(1)),
        CompactRange.of(
            Long.parseLong(lines.get(headerLines - 1)),
            lines.stream().skip(headerLines).map(Hash::parse).toList()));
  }

  /** Throws unless the level files yield the subtree roots ("peaks") in the frontier file. */
  private void checkFrontier() {
    if (!rangeAt(range.size()).peaks().equals(range.peaks())) {
      throw new IllegalArgumentException(
          "the hashes up to leaf " + range.size() + " differ from the frontier");
    }
  }

  /** Returns the tree as it was at a size, which must include all archived leaves. */
  CompactRange rangeAt(long size) {
    List<Hash> peaks = new ArrayList<>();
    for (long covered = 0; covered < size; ) {
      int height = Long.SIZE - 1 - Long.numberOfLeadingZeros(size - covered);
      peaks.add(hash(height, covered >> height));
      covered += 1L << height;
    }
    return CompactRange.of(size, peaks);
  }

  long archivedLeaves() {
    return archivedLeaves;
  }

  /** Returns the partial tiles of all levels at a size, lowest first, for {@link #restartAt}. */
  byte[] rightEdge(long size) {
    ByteArrayOutputStream edge = new ByteArrayOutputStream();
    for (int level = 0; hashCount(size, level) > 0; level++) {
      edge.writeBytes(
          read(
              level,
              lastTileStart(size, level),
              (int) (hashCount(size, level) % TilePath.FULL_WIDTH)));
    }
    return edge.toByteArray();
  }

  /** Drops the hashes that only the first {@code size} leaves need. The tree must have them all. */
  void dropUpTo(long size) throws IOException {
    // Skipped on a retry whose first attempt copied the files but failed to save the frontier.
    for (int level = 0; archivedLeaves < size && hashCount(range.size(), level) > 0; level++) {
      try (FileChannel in = FileChannel.open(file(level));
          OutputStream out = Files.newOutputStream(file(level, size))) {
        in.position(
            (lastTileStart(size, level) - lastTileStart(archivedLeaves, level)) * Hash.BYTES);
        Channels.newInputStream(in).transferTo(out);
      }
    }
    switchFiles(size, range.size());
  }

  /** Replaces a shorter tree with one of this size, given the result of {@link #rightEdge}. */
  void restartAt(long size, byte[] edge) throws IOException {
    int at = 0;
    for (int level = 0; hashCount(size, level) > 0; level++) {
      int length = (int) (hashCount(size, level) % TilePath.FULL_WIDTH) * Hash.BYTES;
      Files.write(file(level, size), Arrays.copyOfRange(edge, at, at + length));
      at += length;
    }
    switchFiles(size, size);
  }

  /** Switches to the level files for a new archive boundary, saves, and deletes the old files. */
  private void switchFiles(long newArchivedLeaves, long size) throws IOException {
    synchronized (this) {
      archivedLeaves = newArchivedLeaves;
      range = rangeAt(size);
    }
    savedSize = 0;
    save();
    try (DirectoryStream<Path> levels = Files.newDirectoryStream(directory, "level-*")) {
      for (Path level : levels) {
        if (!level.toString().endsWith(".from-" + newArchivedLeaves)) {
          Files.delete(level);
        }
      }
    }
  }

  private static long lastTileStart(long size, int level) {
    return hashCount(size, level) / TilePath.FULL_WIDTH * TilePath.FULL_WIDTH;
  }

  /** Whether a tile is still stored, and has not been dropped with the archived leaves. */
  boolean hasTile(int level, TilePath tile) {
    return tile.index() * TilePath.FULL_WIDTH >= lastTileStart(archivedLeaves, level);
  }

  /** Returns the current size and subtree roots ("peaks"). Later appends do not change them. */
  CompactRange range() {
    return range;
  }

  /** Appends leaves. On failure nothing is added, and the call can be retried. */
  void append(List<Hash> leaves) throws IOException {
    CompactRange next = range.copy();
    Map<Integer, ByteArrayOutputStream> added = new TreeMap<>();
    for (Hash leaf : leaves) {
      next.append(
          leaf,
          (height, index, hash) -> {
            if (height % TilePath.HEIGHT == 0) {
              added
                  .computeIfAbsent(height / TilePath.HEIGHT, level -> new ByteArrayOutputStream())
                  .writeBytes(hash.bytes());
            }
          });
    }
    for (Map.Entry<Integer, ByteArrayOutputStream> level : added.entrySet()) {
      write(level.getKey(), level.getValue().toByteArray());
    }
    if (next.size() - savedSize >= MAX_UNSAVED_LEAVES) {
      save(next);
    }
    range = next;
  }

  private void write(int level, byte[] hashes) throws IOException {
    try (FileChannel out =
        FileChannel.open(file(level), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      ByteBuffer buffer = ByteBuffer.wrap(hashes);
      long position =
          (hashCount(range.size(), level) - lastTileStart(archivedLeaves, level)) * Hash.BYTES;
      while (buffer.hasRemaining()) {
        position += out.write(buffer, position);
      }
    }
  }

  /** Syncs the tree to disk, so that all of it survives a crash. */
  void save() throws IOException {
    if (range.size() > savedSize) {
      save(range);
    }
  }

  private void save(CompactRange tree) throws IOException {
    for (int level = 0; hashCount(tree.size(), level) > 0; level++) {
      Directories.sync(file(level));
    }
    StringBuilder text =
        new StringBuilder(
            (archivedLeaves == 0 ? FORMAT : FORMAT_WITH_ARCHIVE + "\n" + archivedLeaves)
                + "\n"
                + tree.size()
                + "\n");
    tree.peaks().forEach(peak -> text.append(peak).append('\n'));
    AtomicFile.replace(
        directory.resolve(FRONTIER),
        text.toString().getBytes(StandardCharsets.US_ASCII),
        AtomicFile.PRIVATE);
    savedSize = tree.size();
  }

  private Path file(int level) {
    return file(level, archivedLeaves);
  }

  private Path file(int level, long from) {
    return directory.resolve("level-" + level + (from == 0 ? "" : ".from-" + from));
  }

  static long hashCount(long size, int level) {
    int height = level * TilePath.HEIGHT;
    return height < Long.SIZE ? size >> height : 0;
  }

  /** Returns the hashes of a tile, which the tree must have up to the tile's width. */
  byte[] tile(int level, TilePath tile) {
    return read(level, tile.index() * TilePath.FULL_WIDTH, tile.width());
  }

  private synchronized byte[] read(int level, long first, int count) {
    long offset = first - lastTileStart(archivedLeaves, level);
    if (offset < 0) {
      throw TreeUnavailableException.archived(archivedLeaves);
    }
    ByteBuffer hashes = ByteBuffer.allocate(count * Hash.BYTES);
    try (FileChannel in = FileChannel.open(file(level), StandardOpenOption.READ)) {
      while (hashes.hasRemaining()) {
        if (in.read(hashes, offset * Hash.BYTES + hashes.position()) < 0) {
          throw new EOFException(file(level) + " ends before hash " + (first + count));
        }
      }
      return hashes.array();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public Hash hash(int height, long index) {
    int heightInTile = height % TilePath.HEIGHT;
    return Hash.root(
        Hash.split(read(height / TilePath.HEIGHT, index << heightInTile, 1 << heightInTile)));
  }
}
