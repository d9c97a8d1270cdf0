package io.skep.audit.eventtree;

import io.skep.audit.proof.CompactRange;
import io.skep.audit.proof.Hash;
import io.skep.audit.proof.SubtreeHashes;
import io.skep.audit.proof.TilePath;
import io.skep.files.AtomicFile;
import io.skep.files.Directories;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The hashes of the tree on disk: one file for each level of tiles, to which hashes are only added.
 *
 * <p>The file {@code frontier} says up to which size they are on the disk for certain. After a
 * crash the tree continues from there, and whatever follows in the other files is overwritten. One
 * thread may add; any may read.
 */
final class TreeFiles implements SubtreeHashes {
  private static final Logger LOG = LoggerFactory.getLogger(TreeFiles.class);
  private static final String FRONTIER = "frontier";
  private static final String FORMAT = "skep-tree/1";

  /** How many leaves may be hashed again after a crash. */
  private static final long UNSAVED = 1 << 14;

  private final Path folder;
  private volatile CompactRange range;
  private long saved;

  private TreeFiles(Path folder, CompactRange range) {
    this.folder = folder;
    this.range = range;
    this.saved = range.size();
  }

  /** Opens the tree in this directory. If it is missing or damaged, a new one is begun. */
  static TreeFiles open(Path folder) throws IOException {
    Files.createDirectories(folder);
    Path frontier = folder.resolve(FRONTIER);
    if (Files.exists(frontier)) {
      try {
        TreeFiles found = new TreeFiles(folder, read(Files.readString(frontier)));
        found.check();
        return found;
      } catch (IllegalArgumentException | UncheckedIOException damaged) {
        LOG.warn(
            "the tree in {} is damaged and will be built anew: {}", folder, damaged.toString());
      }
    }
    return new TreeFiles(folder, CompactRange.empty());
  }

  private static CompactRange read(String text) {
    List<String> lines = text.lines().toList();
    if (lines.size() < 2 || !lines.getFirst().equals(FORMAT)) {
      throw new IllegalArgumentException(FRONTIER + " (expected: " + FORMAT + ")");
    }
    return CompactRange.of(
        Long.parseLong(lines.get(1)), lines.stream().skip(2).map(Hash::parse).toList());
  }

  /** Compares the end of each file with the frontier. */
  private void check() {
    long size = range.size();
    long start = 0;
    for (Hash peak : range.peaks()) {
      int height = Long.SIZE - 1 - Long.numberOfLeadingZeros(size - start);
      if (!hash(height, start >> height).equals(peak)) {
        throw new IllegalArgumentException(
            "the hashes up to leaf " + (start + (1L << height)) + " differ from the frontier");
      }
      start += 1L << height;
    }
  }

  /** The tree without its inner hashes. It does not change any more. */
  CompactRange range() {
    return range;
  }

  /** Adds leaves. If this fails, nothing is added, and it can be repeated. */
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
    if (next.size() - saved >= UNSAVED) {
      save(next);
    }
    range = next;
  }

  private void write(int level, byte[] hashes) throws IOException {
    try (FileChannel out =
        FileChannel.open(file(level), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      ByteBuffer left = ByteBuffer.wrap(hashes);
      long position = count(range.size(), level) * Hash.BYTES;
      while (left.hasRemaining()) {
        position += out.write(left, position);
      }
    }
  }

  /** Makes sure that all of the tree survives a crash. */
  void save() throws IOException {
    if (range.size() > saved) {
      save(range);
    }
  }

  private void save(CompactRange all) throws IOException {
    for (int level = 0; count(all.size(), level) > 0; level++) {
      Directories.sync(file(level));
    }
    StringBuilder text = new StringBuilder(FORMAT + "\n" + all.size() + "\n");
    all.peaks().forEach(peak -> text.append(peak).append('\n'));
    AtomicFile.replace(
        folder.resolve(FRONTIER),
        text.toString().getBytes(StandardCharsets.US_ASCII),
        AtomicFile.PRIVATE);
    saved = all.size();
  }

  private Path file(int level) {
    return folder.resolve("level-" + level);
  }

  /** How many hashes a level has in a tree of this size. */
  static long count(long size, int level) {
    int height = level * TilePath.HEIGHT;
    return height < Long.SIZE ? size >> height : 0;
  }

  /**
   * The hashes of a tile, which must be complete to this width.
   *
   * @throws UncheckedIOException if they cannot be read
   */
  byte[] tile(int level, TilePath tile) {
    return read(level, tile.index() * TilePath.WIDTH, tile.width());
  }

  private byte[] read(int level, long first, int count) {
    ByteBuffer hashes = ByteBuffer.allocate(count * Hash.BYTES);
    try (FileChannel in = FileChannel.open(file(level), StandardOpenOption.READ)) {
      while (hashes.hasRemaining()) {
        if (in.read(hashes, first * Hash.BYTES + hashes.position()) < 0) {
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
    int above = height % TilePath.HEIGHT;
    return Hash.root(Hash.all(read(height / TilePath.HEIGHT, index << above, 1 << above)));
  }
}
