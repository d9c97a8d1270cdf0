package io.skep.journal.raft;

/**
 * The encrypted payload of an event or snapshot, with what is needed to deserialize it.
 *
 * @param serializerId the id of its Pekko serializer
 * @param manifest the type information for that serializer; may be empty
 * @param encrypted the serialized payload, encrypted
 */
record PayloadBody(int serializerId, String manifest, byte[] encrypted) {

  void writeTo(ByteWriter out) {
    out.varLong(serializerId).string(manifest).raw(encrypted);
  }

  static PayloadBody readFrom(ByteReader in) {
    return new PayloadBody(in.varInt(), in.string(), in.readRemaining());
  }
}
