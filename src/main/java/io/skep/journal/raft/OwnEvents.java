package io.skep.journal.raft;

import io.skep.journal.StoredEvent;
import io.skep.model.Recorded;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The events that this process is writing, so that it need not decrypt and decode them when they
 * come back from the log. Thread-safe.
 */
final class OwnEvents {
  /** By the encrypted bytes, which no two writes have in common. */
  private final Map<ByteBuffer, Object> payloads = new ConcurrentHashMap<>();

  void add(PayloadBody body, Object payload) {
    if (payload instanceof Recorded<?>) {
      payloads.put(ByteBuffer.wrap(body.sealed()), payload);
    }
  }

  /** Forgets an event whose write has ended, in whichever way. */
  void remove(PayloadBody body) {
    payloads.remove(ByteBuffer.wrap(body.sealed()));
  }

  /** Returns the event of a row, with its payload if this process has written it. */
  StoredEvent known(StoredEvent event, PayloadBody body) {
    Object payload = payloads.isEmpty() ? null : payloads.get(ByteBuffer.wrap(body.sealed()));
    return payload == null ? event : event.decodedAs(payload);
  }
}
