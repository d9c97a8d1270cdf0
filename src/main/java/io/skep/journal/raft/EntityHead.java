package io.skep.journal.raft;

/**
 * A summary of an entity, which can be read without its events.
 *
 * @param highest the highest sequence number ever written, kept after deletes; 0 for none
 * @param deletedTo recovery ignores events up to this sequence number; 0 for none
 * @param newestSnapshot the highest sequence number of a snapshot that may exist; 0 for none
 */
record EntityHead(long highest, long deletedTo, long newestSnapshot) {
  static final EntityHead NONE = new EntityHead(0, 0, 0);

  EntityHead withHighest(long sequenceNr) {
    return new EntityHead(sequenceNr, deletedTo, newestSnapshot);
  }

  EntityHead withDeletedTo(long sequenceNr) {
    return new EntityHead(highest, Math.max(deletedTo, sequenceNr), newestSnapshot);
  }

  EntityHead withSnapshot(long sequenceNr) {
    return new EntityHead(highest, deletedTo, Math.max(newestSnapshot, sequenceNr));
  }

  byte[] toBytes() {
    return new ByteWriter(16).varLong(highest).varLong(deletedTo).varLong(newestSnapshot).toBytes();
  }

  static EntityHead of(byte[] bytes) {
    var in = new ByteReader(bytes);
    return new EntityHead(in.varLong(), in.varLong(), in.varLong());
  }
}
