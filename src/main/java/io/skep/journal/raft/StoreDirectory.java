package io.skep.journal.raft;

import io.skep.external.files.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Replaces the event store's directory with a RocksDB checkpoint, such that a crash leaves either
 * the old or the new store complete.
 *
 * <p>The checkpoint is not changed: immutable table files are linked, all others are copied.
 */
final class StoreDirectory {
  private final Path store;
  private final Path incoming;
  private final Path outgoing;

  StoreDirectory(Path store) {
    this.store = store;
    this.incoming = store.resolveSibling(store.getFileName() + ".incoming");
    this.outgoing = store.resolveSibling(store.getFileName() + ".outgoing");
  }

  /** Completes or reverts an interrupted replacement. Call this before opening the store. */
  void recover() throws IOException {
    if (!Files.exists(store) && Files.exists(outgoing)) {
      // The old store was already moved away, which only happens after the new one is complete.
      Directories.move(incoming, store);
    }
    Directories.delete(incoming);
    Directories.delete(outgoing);
  }

  /** Renames the store to {@code *.damaged}, replacing any older one; returns the new path. */
  Path setAside() throws IOException {
    var damaged = store.resolveSibling(store.getFileName() + ".damaged");
    Directories.delete(damaged);
    Directories.move(store, damaged);
    return damaged;
  }

  /** Writes the new store next to the old one. */
  void prepare(Path checkpoint) throws IOException {
    Directories.delete(incoming);
    Files.createDirectories(incoming);
    try (var files = Files.newDirectoryStream(checkpoint)) {
      for (var file : files) {
        var name = file.getFileName().toString();
        if (name.endsWith(".sst")) {
          linkOrCopy(file, incoming.resolve(name));
        } else if (CheckpointSnapshot.isCheckpointFile(file)) {
          copy(file, incoming.resolve(name));
        }
      }
    }
    Directories.sync(incoming);
  }

  /** Replaces the old store with the new one; the store must be closed. */
  void swap() throws IOException {
    Directories.move(store, outgoing);
    Directories.move(incoming, store);
    Directories.delete(outgoing);
  }

  private static void linkOrCopy(Path from, Path to) throws IOException {
    if (Files.getFileStore(from).equals(Files.getFileStore(to.getParent()))) {
      Files.createLink(to, from);
    } else {
      copy(from, to);
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    Files.copy(from, to);
    Directories.sync(to);
  }
}
