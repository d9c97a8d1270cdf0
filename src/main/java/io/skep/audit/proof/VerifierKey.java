package io.skep.audit.proof;

import io.skep.model.Sha256;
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
import java.util.List;

/**
 * A public key in the text form of C2SP {@code signed-note}: {@code NAME+ID+KEY}. The name
 * identifies the key's owner; the key is raw, without its X.509 header.
 */
public record VerifierKey(String name, Type type, byte[] key) {
  private static final String ED25519_X509_HEADER = "302a300506032b6570032100";

  /** The signature type, which determines the algorithm and what is signed. */
  public enum Type {
    /** Signs the text of the note. */
    ED25519(1, "Ed25519", 32, ED25519_X509_HEADER),
    /** Signs the text and a timestamp, as log witnesses do in C2SP {@code tlog-cosignature}. */
    COSIGNATURE(4, "Ed25519", 32, ED25519_X509_HEADER),
    /** Signs the checkpoint, a timestamp and the key's name; also C2SP {@code tlog-cosignature}. */
    ML_DSA_COSIGNATURE(6, "ML-DSA-44", 1312, "30820532300b06096086480165030403110382052100");

    private final byte typeByte;
    private final String algorithm;
    private final int keyBytes;

    /** The bytes that precede the key in its X.509 encoding, in hex. */
    private final String x509Header;

    Type(int typeByte, String algorithm, int keyBytes, String x509Header) {
      this.typeByte = (byte) typeByte;
      this.algorithm = algorithm;
      this.keyBytes = keyBytes;
      this.x509Header = x509Header;
    }
  }

  public VerifierKey {
    if (name.isEmpty() || name.chars().anyMatch(each -> each == '+' || each <= ' ')) {
      throw new IllegalArgumentException("key name: '" + name + "' (expected: no space and no +)");
    }
    if (key.length != type.keyBytes) {
      throw new IllegalArgumentException(
          "key: "
              + key.length
              + " bytes (expected: "
              + type.keyBytes
              + ", "
              + type.algorithm
              + ")");
    }
  }

  static VerifierKey of(String name, PublicKey key) {
    byte[] encoded = key.getEncoded();
    return new VerifierKey(
        name,
        Type.ED25519,
        Arrays.copyOfRange(encoded, encoded.length - Type.ED25519.keyBytes, encoded.length));
  }

  /** Parses {@link #toString}; throws {@link IllegalArgumentException} for anything else. */
  public static VerifierKey parse(String text) {
    String[] parts = text.strip().split("\\+", 3);
    if (parts.length == 3) {
      byte[] typeAndKey = Base64.getDecoder().decode(parts[2]);
      for (Type type : Type.values()) {
        if (typeAndKey.length > 0 && typeAndKey[0] == type.typeByte) {
          VerifierKey parsed =
              new VerifierKey(parts[0], type, Arrays.copyOfRange(typeAndKey, 1, typeAndKey.length));
          if (HexFormat.of().toHexDigits(parsed.id()).equals(parts[1])) {
            return parsed;
          }
        }
      }
    }
    throw new IllegalArgumentException(
        "key: "
            + text
            + " (expected: NAME+ID+KEY of an Ed25519 or ML-DSA-44 key, as in C2SP signed-note)");
  }

  /** Returns the key ID, which distinguishes keys with the same name. */
  int id() {
    MessageDigest digest = Sha256.newDigest();
    digest.update((name + "\n").getBytes(StandardCharsets.UTF_8));
    digest.update(type.typeByte);
    return ByteBuffer.wrap(digest.digest(key)).getInt();
  }

  boolean verifies(String text, byte[] signature) {
    ByteBuffer in = ByteBuffer.wrap(signature);
    if (type != Type.ED25519 && in.remaining() < Long.BYTES) {
      return false;
    }
    try {
      byte[] signed =
          switch (type) {
            case ED25519 -> text.getBytes(StandardCharsets.UTF_8);
            case COSIGNATURE -> CosignatureMessage.forEd25519(in.getLong(), text);
            case ML_DSA_COSIGNATURE ->
                CosignatureMessage.forMlDsa(
                    name, in.getLong(), Checkpoint.of(new SignedNote(text, List.of())));
          };
      byte[] x509Header = HexFormat.of().parseHex(type.x509Header);
      Signature verifier = Signature.getInstance(type.algorithm);
      verifier.initVerify(
          KeyFactory.getInstance(type.algorithm)
              .generatePublic(
                  new X509EncodedKeySpec(
                      ByteBuffer.allocate(x509Header.length + key.length)
                          .put(x509Header)
                          .put(key)
                          .array())));
      verifier.update(signed);
      return verifier.verify(Arrays.copyOfRange(signature, in.position(), signature.length));
    } catch (GeneralSecurityException | IllegalArgumentException malformed) {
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
    byte[] typeAndKey = ByteBuffer.allocate(1 + key.length).put(type.typeByte).put(key).array();
    return name
        + "+"
        + HexFormat.of().toHexDigits(id())
        + "+"
        + Base64.getEncoder().encodeToString(typeAndKey);
  }
}
