package io.skep.journal;

import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializers;

/**
 * Serializes payloads with Pekko's serializers. It calls {@link Serialization} and not the
 * serializers directly, so that actor references contain an address that is valid on other nodes.
 */
public final class PekkoPayloadCodec implements PayloadCodec {
  private final Serialization serialization;

  public PekkoPayloadCodec(ExtendedActorSystem system) {
    this.serialization = SerializationExtension.get(system);
  }

  @Override
  public Encoded encode(Object payload) {
    var bytes = serialization.serialize(payload);
    if (bytes.isFailure()) {
      throw new IllegalArgumentException(
          "a " + payload.getClass().getName() + " cannot be serialized", bytes.failed().get());
    }
    var serializer = serialization.findSerializerFor(payload);
    return new Encoded(
        serializer.identifier(), Serializers.manifestFor(serializer, payload), bytes.get());
  }

  @Override
  public Object decode(Encoded encoded) {
    var result =
        serialization.deserialize(encoded.bytes(), encoded.serializerId(), encoded.manifest());
    if (result.isFailure()) {
      throw new EventUnreadableException(
          "no serializer reads a payload of manifest '"
              + encoded.manifest()
              + "' and serializer "
              + encoded.serializerId(),
          result.failed().get());
    }
    return result.get();
  }
}
