package io.skep.journal.raft;

/**
 * An event as stored in a Raft log entry, without its entity and sequence number. Its payload is
 * encrypted (sealed).
 *
 * @param writtenAt epoch milliseconds, by the writer's clock
 * @param adapterManifest the manifest from a Pekko event adapter, usually empty
 */
record EventBody(long writtenAt, String adapterManifest, PayloadBody payload) {

  void writeTo(ByteWriter out) {
    out.varLong(writtenAt).string(adapterManifest);
    payload.writeTo(out);
  }

  static EventBody readFrom(ByteReader in) {
    return new EventBody(in.varLong(), in.string(), PayloadBody.readFrom(in));
  }

  byte[] toBytes() {
    var out = new ByteWriter(payload.encrypted().length + payload.manifest().length() + 32);
    writeTo(out);
    return out.toBytes();
  }
}
