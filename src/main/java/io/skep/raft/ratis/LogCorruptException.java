package io.skep.raft.ratis;

import java.nio.file.Path;

/** Thrown when the Raft log is damaged. Starting anyway would lose acknowledged writes. */
public final class LogCorruptException extends RuntimeException {
  private final transient Path file;
  private final long offset;

  public LogCorruptException(Path file, long offset, String problem) {
    super(file + " is corrupt at offset " + offset + ": " + problem);
    this.file = file;
    this.offset = offset;
  }

  public Path file() {
    return file;
  }

  public long offset() {
    return offset;
  }
}
