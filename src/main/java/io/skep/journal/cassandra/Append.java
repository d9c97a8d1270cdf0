package io.skep.journal.cassandra;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A write of one entity's events to the log. Either all of them are written or none.
 *
 * @param writer identifies the instance of the persistent actor that wrote them
 * @param done completes when the events are committed; fails if they will not be or if the result
 *     is unknown
 */
record Append(
    String persistenceId, String writer, List<Event> events, CompletableFuture<Void> done) {

  /** A Pekko event; {@code writtenAt} is in milliseconds since 1970, by the writer's clock. */
  record Event(long sequenceNr, long writtenAt, String adapterManifest, EncryptedBlob payload) {}

  int estimatedBytes() {
    int size = 200;
    for (var event : events) {
      size += event.payload().bytes().length + 100;
    }
    return size;
  }
}
