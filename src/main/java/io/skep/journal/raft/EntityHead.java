package io.skep.journal.raft;

/**
 * The latest sequence numbers of a persistent entity, stored apart from its events.
 *
 * @param highest the highest sequence number ever written, retained after deletes; 0 for none
 * @param deletedTo recovery ignores events up to this sequence number; 0 for none
 * @param newestSnapshot the highest sequence number of a snapshot that may exist; 0 for none
 * @param isShortened whether some events have moved to an archive; serialized only if true
 */
record EntityHead(long highest, long deletedTo, long newestSnapshot, boolean isShortened) {
  static final EntityHead NONE = new EntityHead(0, 0, 0, false);

  EntityHead withHighest(long sequenceNr) {
    return new EntityHead(sequenceNr, deletedTo, newestSnapshot, isShortened);
  }

  EntityHead withDeletedTo(long sequenceNr) {
    return new EntityHead(highest, Math.max(deletedTo, sequenceNr), newestSnapshot, isShortened);
  }

  EntityHead withSnapshot(long sequenceNr) {
    return new EntityHead(highest, deletedTo, Math.max(newestSnapshot, sequenceNr), isShortened);
  }

  EntityHead shortened() {
    return new EntityHead(highest, deletedTo, newestSnapshot, true);
  }

  byte[] toBytes() {
    var out = new ByteWriter(16).varLong(highest).varLong(deletedTo).varLong(newestSnapshot);
    return (isShortened ? out.put(1) : out).toBytes();
  }

  static EntityHead of(byte[] bytes) {
    var in = new ByteReader(bytes);
    return new EntityHead(in.varLong(), in.varLong(), in.varLong(), in.remaining() > 0);
  }
}
