package io.skep.journal.raft;

/**
 * The latest sequence numbers of a persistent entity, stored apart from its events; 0 for none.
 *
 * @param highestSequenceNr the highest sequence number ever written, retained after deletes
 * @param deletedTo recovery ignores events up to this sequence number
 * @param newestSnapshot the highest sequence number of a snapshot that may exist
 * @param hasArchivedEvents whether some events have moved to an archive; serialized only if true
 */
record EntityHead(
    long highestSequenceNr, long deletedTo, long newestSnapshot, boolean hasArchivedEvents) {
  static final EntityHead NONE = new EntityHead(0, 0, 0, false);

  EntityHead withHighestSequenceNr(long sequenceNr) {
    return new EntityHead(sequenceNr, deletedTo, newestSnapshot, hasArchivedEvents);
  }

  EntityHead withDeletedTo(long sequenceNr) {
    return new EntityHead(
        highestSequenceNr, Math.max(deletedTo, sequenceNr), newestSnapshot, hasArchivedEvents);
  }

  EntityHead withSnapshot(long sequenceNr) {
    return new EntityHead(
        highestSequenceNr, deletedTo, Math.max(newestSnapshot, sequenceNr), hasArchivedEvents);
  }

  EntityHead withArchivedEvents() {
    return new EntityHead(highestSequenceNr, deletedTo, newestSnapshot, true);
  }

  byte[] toBytes() {
    var out =
        new ByteWriter(16).varLong(highestSequenceNr).varLong(deletedTo).varLong(newestSnapshot);
    return (hasArchivedEvents ? out.putByte(1) : out).toBytes();
  }

  static EntityHead of(byte[] bytes) {
    var in = new ByteReader(bytes);
    return new EntityHead(in.varLong(), in.varLong(), in.varLong(), in.remaining() > 0);
  }
}
