package io.skep.raft.ratis;

import java.nio.file.Path;

/** Thrown when the Raft log is damaged. Starting anyway would lose acknowledged writes. */
public final class LogCorruptException extends RuntimeException {
  private final transient Path file;
  private final long byteOffset;

  public LogCorruptException(Path file, long byteOffset, String problem) {
    super(file + " is corrupt at offset " + byteOffset + ": " + problem);
    this.file = file;
    this.byteOffset = byteOffset;
  }

  public Path file() {
    return file;
  }

  public long byteOffset() {
    return byteOffset;
  }
}
