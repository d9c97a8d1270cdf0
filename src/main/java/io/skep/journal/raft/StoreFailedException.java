package io.skep.journal.raft;

/** Thrown when RocksDB cannot read or write the event store's files. */
public final class StoreFailedException extends RuntimeException {
  public StoreFailedException(String message, Throwable cause) {
    super(message + ": " + cause.getMessage(), cause);
  }
}
