package io.skep.journal.cassandra;

import io.skep.journal.PayloadCipher;
import io.skep.journal.PayloadCodec;
import io.skep.model.Sha256;

/**
 * Serializes and encrypts ("seals") payloads, and reverses that. The cipher binds each payload to
 * its entity and sequence number, so that payloads cannot be swapped.
 */
final class Sealing {
  private final PayloadCipher cipher;
  private final PayloadCodec codec;

  Sealing(PayloadCipher cipher, PayloadCodec codec) {
    this.cipher = cipher;
    this.codec = codec;
  }

  EncryptedBlob sealEvent(Object payload, String persistenceId, long sequenceNr) {
    return seal(payload, event(persistenceId, sequenceNr));
  }

  byte[] openEvent(EncryptedBlob encryptedBlob, String persistenceId, long sequenceNr) {
    return cipher.open(encryptedBlob.bytes(), event(persistenceId, sequenceNr));
  }

  /** Returns the row with its payload replaced by the SHA-256, as history retention leaves it. */
  static LogRow emptied(PayloadCipher cipher, LogRow row) {
    var clear = cipher.open(row.payload().bytes(), event(row.persistenceId(), row.sequenceNr()));
    return row.emptied(Sha256.of(clear));
  }

  Object readEvent(EncryptedBlob encryptedBlob, String persistenceId, long sequenceNr) {
    return decode(encryptedBlob, openEvent(encryptedBlob, persistenceId, sequenceNr));
  }

  EncryptedBlob sealSnapshot(Object payload, String persistenceId, long sequenceNr) {
    return seal(payload, snapshot(persistenceId, sequenceNr));
  }

  Object readSnapshot(EncryptedBlob encryptedBlob, String persistenceId, long sequenceNr) {
    return decode(
        encryptedBlob, cipher.open(encryptedBlob.bytes(), snapshot(persistenceId, sequenceNr)));
  }

  Object decode(EncryptedBlob encryptedBlob, byte[] clear) {
    return codec.decode(
        new PayloadCodec.Encoded(encryptedBlob.serializerId(), encryptedBlob.manifest(), clear));
  }

  KeyCheck keyCheck() {
    return new KeyCheck(cipher);
  }

  private EncryptedBlob seal(Object payload, String place) {
    var encoded = codec.encode(payload);
    return new EncryptedBlob(
        encoded.serializerId(), encoded.manifest(), cipher.seal(encoded.bytes(), place));
  }

  private static String event(String persistenceId, long sequenceNr) {
    return persistenceId + '#' + sequenceNr;
  }

  private static String snapshot(String persistenceId, long sequenceNr) {
    return persistenceId + "#snapshot#" + sequenceNr;
  }
}
