package io.skep.journal;

/** Serializes the payloads of events and snapshots. In production, Pekko's serializers do this. */
public interface PayloadCodec {

  /** Serializes a payload with the serializer for its class. */
  Encoded encode(Object payload);

  /**
   * Deserializes what this or an earlier version has serialized.
   *
   * @throws EventUnreadableException if there is no suitable serializer
   */
  Object decode(Encoded encoded);

  /**
   * A serialized payload.
   *
   * @param serializerId the Pekko serializer's identifier
   * @param manifest the type information of that serializer, may be empty
   * @param bytes the serialized payload, not encrypted; not copied, must not be changed
   */
  record Encoded(int serializerId, String manifest, byte[] bytes) {}
}
