package io.skep.journal;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * AES-256-GCM with one key: {@code seal} encrypts, {@code open} decrypts.
 *
 * <p>An encrypted payload consists of the key's number (1 byte), the nonce (12), the ciphertext and
 * its tag (16). The nonce is a 7-byte random number chosen at each start, followed by a 5-byte
 * counter. So nonces are unique within a start, and 2^28 starts are safe with the same key.
 */
public final class AesGcmCipher implements PayloadCipher {
  private static final int KEY_NUMBER = 1;
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BITS = 128;
  private static final int PREFIX_BYTES = 1 + NONCE_BYTES;
  private static final int RANDOM_BYTES = 7;
  private static final long COUNTER_LIMIT = 1L << 40;

  private final SecretKey key;
  private final byte[] noncePrefix = new byte[RANDOM_BYTES];
  private final AtomicLong counter = new AtomicLong();

  /** A pool, not a thread local: each request has a new thread, and key expansion is costly. */
  private final Queue<Cipher> idleCiphers = new ArrayBlockingQueue<>(16);

  /** Copies the key, which must have 32 bytes. */
  public AesGcmCipher(byte[] key) {
    this.key = new SecretKeySpec(key, "AES");
    new SecureRandom().nextBytes(noncePrefix);
  }

  @Override
  public byte[] seal(byte[] payload, String context) {
    var encrypted = new byte[PREFIX_BYTES + payload.length + TAG_BITS / 8];
    encrypted[0] = KEY_NUMBER;
    writeNextNonce(encrypted);
    try {
      var cipher = borrowCipher();
      cipher.init(
          Cipher.ENCRYPT_MODE, key, new GCMParameterSpec(TAG_BITS, encrypted, 1, NONCE_BYTES));
      cipher.updateAAD(context.getBytes(StandardCharsets.UTF_8));
      cipher.doFinal(payload, 0, payload.length, encrypted, PREFIX_BYTES);
      idleCiphers.offer(cipher);
      return encrypted;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("AES-GCM could not encrypt the payload of " + context, e);
    }
  }

  @Override
  public byte[] open(byte[] encrypted, String context) {
    if (encrypted.length < PREFIX_BYTES + TAG_BITS / 8 || encrypted[0] != KEY_NUMBER) {
      throw new EventUnreadableException(
          context
              + ": encrypted with an unknown key or truncated (expected: key "
              + KEY_NUMBER
              + ")");
    }
    try {
      var cipher = borrowCipher();
      cipher.init(
          Cipher.DECRYPT_MODE, key, new GCMParameterSpec(TAG_BITS, encrypted, 1, NONCE_BYTES));
      cipher.updateAAD(context.getBytes(StandardCharsets.UTF_8));
      var payload = cipher.doFinal(encrypted, PREFIX_BYTES, encrypted.length - PREFIX_BYTES);
      idleCiphers.offer(cipher);
      return payload;
    } catch (GeneralSecurityException e) {
      throw new EventUnreadableException(
          context + ": the key is wrong or the bytes were changed", e);
    }
  }

  private void writeNextNonce(byte[] encrypted) {
    long number = counter.getAndIncrement();
    if (number >= COUNTER_LIMIT) {
      throw new IllegalStateException("2^40 payloads were encrypted since the start: restart");
    }
    System.arraycopy(noncePrefix, 0, encrypted, 1, RANDOM_BYTES);
    for (int i = 0; i < NONCE_BYTES - RANDOM_BYTES; i++) {
      encrypted[1 + RANDOM_BYTES + i] = (byte) (number >>> (8 * i));
    }
  }

  private Cipher borrowCipher() {
    var cipher = idleCiphers.poll();
    return cipher == null ? newCipher() : cipher;
  }

  private static Cipher newCipher() {
    try {
      return Cipher.getInstance("AES/GCM/NoPadding");
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK has no AES/GCM/NoPadding", e);
    }
  }
}
