package io.skep.audit.proof;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;

/**
 * A public key in the text form of C2SP {@code signed-note}: {@code NAME+ID+KEY}.
 *
 * @param name whose key it is
 * @param type how the key signs
 * @param key the 32 bytes of an Ed25519 key
 */
public record VerifierKey(String name, Type type, byte[] key) {
  private static final int KEY_BYTES = 32;

  /** What precedes the key in its X.509 form. */
  private static final byte[] X509 = HexFormat.of().parseHex("302a300506032b6570032100");

  /** How a key signs a note. */
  public enum Type {
    /** It signs the text. */
    ED25519(1),
    /** It signs the text and the time, as witnesses do: C2SP {@code tlog-cosignature}. */
    COSIGNATURE(4);

    private final byte number;

    Type(int number) {
      this.number = (byte) number;
    }
  }

  /** Checks name and length. */
  public VerifierKey {
    if (name.isEmpty() || name.chars().anyMatch(each -> each == '+' || each <= ' ')) {
      throw new IllegalArgumentException("key name: '" + name + "' (expected: no space and no +)");
    }
    if (key.length != KEY_BYTES) {
      throw new IllegalArgumentException(
          "key: " + key.length + " bytes (expected: " + KEY_BYTES + ", Ed25519)");
    }
  }

  static VerifierKey of(String name, PublicKey key) {
    byte[] encoded = key.getEncoded();
    return new VerifierKey(
        name, Type.ED25519, Arrays.copyOfRange(encoded, X509.length, encoded.length));
  }

  /**
   * Reads what {@link #toString} returns.
   *
   * @throws IllegalArgumentException if it is something else
   */
  public static VerifierKey parse(String text) {
    String[] parts = text.strip().split("\\+", 3);
    if (parts.length == 3) {
      byte[] typed = Base64.getDecoder().decode(parts[2]);
      for (Type type : Type.values()) {
        if (typed.length > 0 && typed[0] == type.number) {
          VerifierKey read =
              new VerifierKey(parts[0], type, Arrays.copyOfRange(typed, 1, typed.length));
          if (HexFormat.of().toHexDigits(read.id()).equals(parts[1])) {
            return read;
          }
        }
      }
    }
    throw new IllegalArgumentException(
        "key: " + text + " (expected: NAME+ID+KEY of an Ed25519 key, as in C2SP signed-note)");
  }

  /** Tells the keys of one name apart. */
  int id() {
    MessageDigest digest = Hash.sha256();
    digest.update((name + "\n").getBytes(StandardCharsets.UTF_8));
    digest.update(type.number);
    return ByteBuffer.wrap(digest.digest(key)).getInt();
  }

  /** Whether this key has made the signature of a text. */
  boolean verifies(String text, byte[] signature) {
    ByteBuffer in = ByteBuffer.wrap(signature);
    String signed = text;
    if (type == Type.COSIGNATURE) {
      if (in.remaining() < Long.BYTES) {
        return false;
      }
      signed = "cosignature/v1\ntime " + in.getLong() + "\n" + text;
    }
    byte[] rest = new byte[in.remaining()];
    in.get(rest);
    try {
      Signature verifier = Signature.getInstance("Ed25519");
      verifier.initVerify(
          KeyFactory.getInstance("Ed25519")
              .generatePublic(
                  new X509EncodedKeySpec(
                      ByteBuffer.allocate(X509.length + KEY_BYTES).put(X509).put(key).array())));
      verifier.update(signed.getBytes(StandardCharsets.UTF_8));
      return verifier.verify(rest);
    } catch (GeneralSecurityException malformed) {
      return false;
    }
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof VerifierKey that && toString().equals(that.toString());
  }

  @Override
  public int hashCode() {
    return toString().hashCode();
  }

  @Override
  public String toString() {
    byte[] typed = ByteBuffer.allocate(1 + KEY_BYTES).put(type.number).put(key).array();
    return name
        + "+"
        + HexFormat.of().toHexDigits(id())
        + "+"
        + Base64.getEncoder().encodeToString(typed);
  }
}
