package io.skep.audit.proof;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.Signature;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The signed bytes are written out here, field by field, as the specification has them. */
final class CosignatureMessageTest {
  private static final HexFormat HEX = HexFormat.of();
  private static final String ROOT = "ab".repeat(32);
  private static final String NOTE = "log\n258\n" + base64(HEX.parseHex(ROOT)) + "\n";
  private static final String TIME = "0000000000000407";

  @Test
  void aWitnessSignsWithEd25519() throws Exception {
    check("Ed25519", 4, 32, ("cosignature/v1\ntime 1031\n" + NOTE).getBytes(UTF_8));
  }

  @Test
  void aWitnessSignsWithMlDsa() throws Exception {
    String label = "737562747265652f76310a00";
    String startAndEnd = "0000000000000000" + "0000000000000102";
    check(
        "ML-DSA-44",
        6,
        1312,
        HEX.parseHex(label + "027731" + TIME + "036c6f67" + startAndEnd + ROOT));
  }

  private static void check(String algorithm, int type, int length, byte[] message)
      throws Exception {
    KeyPair pair = KeyPairGenerator.getInstance(algorithm).generateKeyPair();
    byte[] encoded = pair.getPublic().getEncoded();
    byte[] typed = Arrays.copyOfRange(encoded, encoded.length - length - 1, encoded.length);
    typed[0] = (byte) type;
    MessageDigest digest = MessageDigest.getInstance("SHA-256");
    digest.update("w1\n".getBytes(UTF_8));
    byte[] id = Arrays.copyOf(digest.digest(typed), 4);
    String text = "w1+" + HEX.formatHex(id) + "+" + base64(typed);
    VerifierKey key = VerifierKey.parse(text);
    assertThat(key).hasToString(text);

    Signature signer = Signature.getInstance(algorithm);
    signer.initSign(pair.getPrivate());
    signer.update(message);
    byte[] signature = signer.sign();
    String line =
        "\n\u2014 w1 "
            + base64(
                ByteBuffer.allocate(12 + signature.length)
                    .put(id)
                    .put(HEX.parseHex(TIME))
                    .put(signature)
                    .array())
            + "\n";
    assertThat(SignedNote.parse(NOTE + line).signedBy(List.of(key))).containsExactly(key);
    for (String other :
        List.of(NOTE.replace("258", "259"), NOTE.replace("log", "gol"), "no checkpoint\n")) {
      assertThatThrownBy(() -> SignedNote.parse(other + line).signedBy(List.of(key)))
          .isInstanceOf(VerificationException.class);
    }
  }

  private static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }
}
