package io.skep.agent.crypto;

import static io.skep.agent.crypto.Libcrypto.check;
import static io.skep.agent.crypto.Libcrypto.slice;

import io.skep.agent.crypto.Libcrypto.Evp;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts or decrypts a sequence of messages with AES-256-GCM, in place. A message's nonce is its
 * sequence number, so a key must be used for one sequence only, and a lost or repeated message is
 * detected. Not thread-safe.
 */
public abstract sealed class AesGcm implements AutoCloseable {
  public static final int KEY = 32;

  public static final int TAG = 16;

  public static final int LARGEST = Libcrypto.LARGEST;

  private final ByteBuffer nonce = ByteBuffer.allocate(12);
  private long messages;

  /** Returns an implementation that uses OpenSSL if the host has it, and otherwise the JDK. */
  public static AesGcm create(byte[] key) {
    if (key.length != KEY) {
      throw new IllegalArgumentException("key: " + key.length + " bytes (expected: " + KEY + ")");
    }
    return Libcrypto.isPresent() ? new Native(key) : new OfJdk(key);
  }

  /** Encrypts the next message, and writes its authentication tag after it. */
  public void seal(byte[] bytes, int offset, int length) {
    var _ = apply(true, next(), bytes, offset, length);
  }

  /** Decrypts the next message, which is followed by its tag; false if authentication fails. */
  public boolean open(byte[] bytes, int offset, int length) {
    return apply(false, next(), bytes, offset, length);
  }

  private byte[] next() {
    return nonce.putLong(4, messages++).array();
  }

  abstract boolean apply(boolean seals, byte[] iv, byte[] bytes, int offset, int length);

  @Override
  public void close() {}

  static final class OfJdk extends AesGcm {
    private final SecretKeySpec key;
    private final Cipher cipher;

    OfJdk(byte[] key) {
      this.key = new SecretKeySpec(key, "AES");
      try {
        this.cipher = Cipher.getInstance("AES/GCM/NoPadding");
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException(e);
      }
    }

    @Override
    boolean apply(boolean seals, byte[] iv, byte[] bytes, int offset, int length) {
      try {
        cipher.init(
            seals ? Cipher.ENCRYPT_MODE : Cipher.DECRYPT_MODE,
            key,
            new GCMParameterSpec(TAG * Byte.SIZE, iv));
        cipher.doFinal(bytes, offset, seals ? length : length + TAG, bytes, offset);
        return true;
      } catch (AEADBadTagException forged) {
        return false;
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException(e);
      }
    }
  }

  static final class Native extends AesGcm {
    private static final int GET_TAG = 0x10;
    private static final int SET_TAG = 0x11;

    private final MemorySegment written = MemorySegment.ofArray(new int[1]);
    private MemorySegment context;

    Native(byte[] key) {
      MemorySegment none = MemorySegment.NULL;
      try {
        context = (MemorySegment) Evp.CIPHER_NEW.invokeExact();
        check(context.address() == 0 ? 0 : 1);
        MemorySegment type = (MemorySegment) Evp.AES_256_GCM.invokeExact();
        MemorySegment secret = MemorySegment.ofArray(key);
        check((int) Evp.CIPHER_INIT.invokeExact(context, type, none, secret, none, 1));
      } catch (Throwable e) {
        throw Libcrypto.unchecked(e);
      }
    }

    @Override
    boolean apply(boolean seals, byte[] iv, byte[] bytes, int offset, int length) {
      check(context.address() == 0 ? 0 : 1);
      MemorySegment none = MemorySegment.NULL;
      MemorySegment text = slice(bytes, offset, length);
      MemorySegment tag = slice(bytes, offset + length, TAG);
      MemorySegment nonce = MemorySegment.ofArray(iv);
      try {
        check((int) Evp.CIPHER_INIT.invokeExact(context, none, none, none, nonce, seals ? 1 : 0));
        check((int) Evp.CIPHER_UPDATE.invokeExact(context, text, written, text, length));
        if (!seals) {
          check((int) Evp.CIPHER_CONTROL.invokeExact(context, SET_TAG, TAG, tag));
        }
        int matches = (int) Evp.CIPHER_FINAL.invokeExact(context, tag, written);
        if (seals) {
          check(matches);
          check((int) Evp.CIPHER_CONTROL.invokeExact(context, GET_TAG, TAG, tag));
        }
        return matches == 1;
      } catch (Throwable e) {
        throw Libcrypto.unchecked(e);
      }
    }

    @Override
    public void close() {
      MemorySegment freed = context;
      context = MemorySegment.NULL;
      try {
        Evp.CIPHER_FREE.invokeExact(freed);
      } catch (Throwable e) {
        throw Libcrypto.unchecked(e);
      }
    }
  }
}
