package io.skep.journal.raft;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.MD5FileUtil;
import org.apache.ratis.util.MemoizedSupplier;

/**
 * Presents a RocksDB checkpoint of the event store as a Raft snapshot, which Ratis can send to
 * followers. The MD5 digests of the files are computed only when the snapshot is sent.
 */
final class CheckpointSnapshot implements SnapshotInfo {
  private final Path directory;
  private final TermIndex termIndex;
  private final MemoizedSupplier<List<FileInfo>> files;

  CheckpointSnapshot(Path directory, long term, long index) {
    this.directory = directory;
    this.termIndex = TermIndex.valueOf(term, index);
    this.files = MemoizedSupplier.valueOf(() -> list(directory));
  }

  Path directory() {
    return directory;
  }

  @Override
  public TermIndex getTermIndex() {
    return termIndex;
  }

  @Override
  public List<FileInfo> getFiles() {
    return files.get();
  }

  @Override
  public String toString() {
    return directory.toString();
  }

  /** Whether a file belongs to the checkpoint, unlike Ratis's MD5 files and RocksDB's logs. */
  static boolean isCheckpointFile(Path file) {
    var name = file.getFileName().toString();
    return !name.endsWith(MD5FileUtil.MD5_SUFFIX) && !name.startsWith("LOG");
  }

  private static List<FileInfo> list(Path directory) {
    try (var entries = Files.list(directory)) {
      return entries
          .filter(CheckpointSnapshot::isCheckpointFile)
          .sorted()
          .map(CheckpointSnapshot::withDigest)
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot list the checkpoint " + directory, e);
    }
  }

  private static FileInfo withDigest(Path file) {
    try {
      return new FileInfo(file, MD5FileUtil.computeMd5ForFile(file.toFile()));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + file + " of a checkpoint", e);
    }
  }
}
