package io.skep.audit.proof;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.List;

/** An Ed25519 key pair that signs checkpoints of the event log, as in C2SP {@code signed-note}. */
public final class SignerKey {
  private final VerifierKey verifier;
  private final PrivateKey privateKey;

  private SignerKey(VerifierKey verifier, PrivateKey privateKey) {
    this.verifier = verifier;
    this.privateKey = privateKey;
  }

  public static SignerKey create(String name) {
    try {
      KeyPair pair = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
      return new SignerKey(VerifierKey.of(name, pair.getPublic()), pair.getPrivate());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("Ed25519 is not available in this JDK", e);
    }
  }

  /** Parses {@link #toText}; throws {@link IllegalArgumentException} for anything else. */
  public static SignerKey parse(String text) {
    List<String> lines = text.lines().toList();
    if (lines.size() != 2) {
      throw new IllegalArgumentException("key: " + lines.size() + " lines (expected: 2)");
    }
    try {
      return new SignerKey(
          VerifierKey.parse(lines.getFirst()),
          KeyFactory.getInstance("Ed25519")
              .generatePrivate(
                  new PKCS8EncodedKeySpec(Base64.getDecoder().decode(lines.getLast()))));
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException("key: not an Ed25519 key in PKCS #8", e);
    }
  }

  /** Returns two lines: the public key, and the private key as base64 of PKCS #8. */
  public String toText() {
    return verifier + "\n" + Base64.getEncoder().encodeToString(privateKey.getEncoded()) + "\n";
  }

  public VerifierKey verifier() {
    return verifier;
  }

  /** Returns the text, which must end with a newline, followed by its signature. */
  String signedNote(String text) {
    return text + "\n" + sign(text) + "\n";
  }

  String sign(String text) {
    try {
      Signature signer = Signature.getInstance("Ed25519");
      signer.initSign(privateKey);
      signer.update(text.getBytes(StandardCharsets.UTF_8));
      byte[] signature = signer.sign();
      byte[] idAndSignature =
          ByteBuffer.allocate(Integer.BYTES + signature.length)
              .putInt(verifier.id())
              .put(signature)
              .array();
      return SignedNote.SIGNATURE_PREFIX
          + verifier.name()
          + " "
          + Base64.getEncoder().encodeToString(idAndSignature);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("Ed25519 cannot sign with " + verifier, e);
    }
  }

  @Override
  public String toString() {
    return verifier.toString(); // never the private key
  }
}
