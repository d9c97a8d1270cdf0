package io.skep.journal;

/** Serializes the payloads of events and snapshots. In production, Pekko's serializers do this. */
public interface PayloadCodec {

  Encoded encode(Object payload);

  /** Reads what this or an earlier release encoded, or throws {@link EventUnreadableException}. */
  Object decode(Encoded encoded);

  /**
   * A payload as serialized by a Pekko serializer. The manifest is its type information, and may be
   * empty. The bytes are not encrypted and not copied, so they must not be changed.
   */
  record Encoded(int serializerId, String manifest, byte[] bytes) {}
}
