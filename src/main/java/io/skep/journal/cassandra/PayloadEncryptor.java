package io.skep.journal.cassandra;

import io.skep.journal.PayloadCipher;
import io.skep.journal.PayloadCodec;
import io.skep.model.Sha256;

/**
 * Serializes and encrypts event and snapshot payloads, and reverses that. The cipher binds each
 * payload to its entity and sequence number, so that payloads cannot be swapped.
 */
final class PayloadEncryptor {
  private final PayloadCipher cipher;
  private final PayloadCodec codec;

  PayloadEncryptor(PayloadCipher cipher, PayloadCodec codec) {
    this.cipher = cipher;
    this.codec = codec;
  }

  EncryptedBlob encryptEvent(Object payload, String persistenceId, long sequenceNr) {
    return encrypt(payload, eventContext(persistenceId, sequenceNr));
  }

  byte[] decryptEvent(EncryptedBlob encryptedBlob, String persistenceId, long sequenceNr) {
    return cipher.open(encryptedBlob.bytes(), eventContext(persistenceId, sequenceNr));
  }

  /** Returns the row with its payload erased, and replaced by the SHA-256 of the plaintext. */
  static LogRow emptied(PayloadCipher cipher, LogRow row) {
    var plaintext =
        cipher.open(row.payload().bytes(), eventContext(row.persistenceId(), row.sequenceNr()));
    return row.emptied(Sha256.of(plaintext));
  }

  Object readEvent(EncryptedBlob encryptedBlob, String persistenceId, long sequenceNr) {
    return decode(encryptedBlob, decryptEvent(encryptedBlob, persistenceId, sequenceNr));
  }

  EncryptedBlob encryptSnapshot(Object payload, String persistenceId, long sequenceNr) {
    return encrypt(payload, snapshotContext(persistenceId, sequenceNr));
  }

  Object readSnapshot(EncryptedBlob encryptedBlob, String persistenceId, long sequenceNr) {
    return decode(
        encryptedBlob,
        cipher.open(encryptedBlob.bytes(), snapshotContext(persistenceId, sequenceNr)));
  }

  Object decode(EncryptedBlob encryptedBlob, byte[] plaintext) {
    return codec.decode(
        new PayloadCodec.Encoded(
            encryptedBlob.serializerId(), encryptedBlob.manifest(), plaintext));
  }

  KeyCheck keyCheck() {
    return new KeyCheck(cipher); // recognizes whether a keyspace was written with this key
  }

  private EncryptedBlob encrypt(Object payload, String context) {
    var encoded = codec.encode(payload);
    return new EncryptedBlob(
        encoded.serializerId(), encoded.manifest(), cipher.seal(encoded.bytes(), context));
  }

  private static String eventContext(String persistenceId, long sequenceNr) {
    return persistenceId + '#' + sequenceNr;
  }

  private static String snapshotContext(String persistenceId, long sequenceNr) {
    return persistenceId + "#snapshot#" + sequenceNr;
  }
}
