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
  public static final int KEY_BYTES = 32;
  public static final int TAG_BYTES = 16;
  public static final int MAX_MESSAGE_BYTES = Libcrypto.MAX_BYTES_PER_CALL;

  private final ByteBuffer nonce = ByteBuffer.allocate(12);
  private long sequenceNumber;

  /** Returns an implementation that uses OpenSSL if the host has it, and otherwise the JDK. */
  public static AesGcm create(byte[] key) {
    if (key.length != KEY_BYTES) {
      throw new IllegalArgumentException(
          "key: " + key.length + " bytes (expected: " + KEY_BYTES + ")");
    }
    return Libcrypto.isPresent() ? new OpenSslCipher(key) : new JdkCipher(key);
  }

  /** Encrypts the next message, and writes its authentication tag after it. */
  public void seal(byte[] bytes, int offset, int length) {
    var _ = apply(true, nextNonce(), bytes, offset, length);
  }

  /** Decrypts the next message, which is followed by its tag; false if authentication fails. */
  public boolean open(byte[] bytes, int offset, int length) {
    return apply(false, nextNonce(), bytes, offset, length);
  }

  private byte[] nextNonce() {
    return nonce.putLong(4, sequenceNumber++).array();
  }

  abstract boolean apply(boolean encrypt, byte[] iv, byte[] bytes, int offset, int length);

  @Override
  public void close() {}

  static final class JdkCipher extends AesGcm {
    private final SecretKeySpec key;
    private final Cipher cipher;

    JdkCipher(byte[] key) {
      this.key = new SecretKeySpec(key, "AES");
      try {
        this.cipher = Cipher.getInstance("AES/GCM/NoPadding");
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException(e);
      }
    }

    @Override
    boolean apply(boolean encrypt, byte[] iv, byte[] bytes, int offset, int length) {
      try {
        cipher.init(
            encrypt ? Cipher.ENCRYPT_MODE : Cipher.DECRYPT_MODE,
            key,
            new GCMParameterSpec(TAG_BYTES * Byte.SIZE, iv));
        cipher.doFinal(bytes, offset, encrypt ? length : length + TAG_BYTES, bytes, offset);
        return true;
      } catch (AEADBadTagException forged) {
        return false;
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException(e);
      }
    }
  }

  static final class OpenSslCipher extends AesGcm {
    private static final int EVP_CTRL_GCM_GET_TAG = 0x10;
    private static final int EVP_CTRL_GCM_SET_TAG = 0x11;

    private final MemorySegment outLength = MemorySegment.ofArray(new int[1]);
    private MemorySegment context;

    OpenSslCipher(byte[] key) {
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
    boolean apply(boolean encrypt, byte[] iv, byte[] bytes, int offset, int length) {
      check(context.address() == 0 ? 0 : 1);
      MemorySegment none = MemorySegment.NULL;
      MemorySegment text = slice(bytes, offset, length);
      MemorySegment tag = slice(bytes, offset + length, TAG_BYTES);
      MemorySegment nonce = MemorySegment.ofArray(iv);
      try {
        check((int) Evp.CIPHER_INIT.invokeExact(context, none, none, none, nonce, encrypt ? 1 : 0));
        check((int) Evp.CIPHER_UPDATE.invokeExact(context, text, outLength, text, length));
        if (!encrypt) {
          check(
              (int) Evp.CIPHER_CONTROL.invokeExact(context, EVP_CTRL_GCM_SET_TAG, TAG_BYTES, tag));
        }
        int finalResult = (int) Evp.CIPHER_FINAL.invokeExact(context, tag, outLength);
        if (encrypt) {
          check(finalResult);
          check(
              (int) Evp.CIPHER_CONTROL.invokeExact(context, EVP_CTRL_GCM_GET_TAG, TAG_BYTES, tag));
        }
        return finalResult == 1;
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
