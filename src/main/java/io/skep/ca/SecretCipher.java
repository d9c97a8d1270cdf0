package io.skep.ca;

import io.skep.model.Sealed;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Iterator;
import java.util.Objects;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/** Encrypts secrets in events with AES-256-GCM. All managers of a swarm share the key. */
public final class SecretCipher {
  private static final int KEY_BYTES = 32;
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BITS = 128;

  private final SecretKeySpec key;
  private final SecureRandom random;

  private SecretCipher(byte[] key, SecureRandom random) {
    this.key = new SecretKeySpec(key, "AES");
    this.random = random;
  }

  public static SecretCipher of(byte[] key) {
    if (key.length != KEY_BYTES) {
      throw new IllegalArgumentException(
          "cipher key: " + key.length + " bytes (expected: " + KEY_BYTES + ")");
    }
    return new SecretCipher(key, new SecureRandom());
  }

  public Sealed encrypt(String plaintext) {
    try {
      Cipher cipher = withNewNonce();
      byte[] nonce = cipher.getIV();
      byte[] sealed = cipher.doFinal(plaintext.getBytes(StandardCharsets.UTF_8));
      byte[] all = ByteBuffer.allocate(nonce.length + sealed.length).put(nonce).put(sealed).array();
      return new Sealed(Base64.getEncoder().encodeToString(all));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("AES-256-GCM is not available in this JDK", e);
    }
  }

  /** Like {@link #encrypt(String)}, but streams the text, so that it is never copied whole. */
  void encrypt(Iterator<byte[]> chunks, OutputStream file) throws IOException {
    try (OutputStream out = Base64.getEncoder().wrap(file)) {
      Cipher cipher = withNewNonce();
      out.write(cipher.getIV());
      // Not a CipherOutputStream, because that would hide the errors of its last write.
      while (chunks.hasNext()) {
        out.write(Objects.requireNonNullElse(cipher.update(chunks.next()), new byte[0]));
      }
      out.write(cipher.doFinal());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("AES-256-GCM is not available in this JDK", e);
    }
  }

  private Cipher withNewNonce() throws GeneralSecurityException {
    byte[] nonce = new byte[NONCE_BYTES];
    random.nextBytes(nonce);
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(Cipher.ENCRYPT_MODE, key, new GCMParameterSpec(TAG_BITS, nonce));
    return cipher;
  }

  /** Decrypts; throws {@link IllegalStateException} for another key or a modified value. */
  public String decrypt(Sealed sealed) {
    try {
      byte[] all = Base64.getDecoder().decode(sealed.base64());
      Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
      cipher.init(Cipher.DECRYPT_MODE, key, new GCMParameterSpec(TAG_BITS, all, 0, NONCE_BYTES));
      byte[] plain = cipher.doFinal(all, NONCE_BYTES, all.length - NONCE_BYTES);
      return new String(plain, StandardCharsets.UTF_8);
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw new IllegalStateException("a sealed value does not open with this swarm's key", e);
    }
  }
}
