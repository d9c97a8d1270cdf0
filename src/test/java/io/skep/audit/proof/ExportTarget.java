package io.skep.audit.proof;

import static io.skep.fuzz.Laws.require;
import static io.skep.fuzz.Laws.requireEqual;

import io.skep.fuzz.FuzzTarget;
import io.skep.fuzz.Inputs;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.spec.NamedParameterSpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;

/** Verifies an export. An input that is not compressed is taken as the lines of one. */
public final class ExportTarget implements FuzzTarget {
  private static final int EVENTS = 3;

  private final SignerKey signer = signer();

  /** The key is always the same, so that kept inputs stay signed. */
  static SignerKey signer() {
    try {
      SecureRandom fixed = SecureRandom.getInstance("SHA1PRNG");
      fixed.setSeed(1);
      KeyPairGenerator generator = KeyPairGenerator.getInstance("Ed25519");
      generator.initialize(NamedParameterSpec.ED25519, fixed);
      KeyPair pair = generator.generateKeyPair();
      return SignerKey.parse(
          VerifierKey.of("skep/fuzz", pair.getPublic())
              + "\n"
              + Base64.getEncoder().encodeToString(pair.getPrivate().getEncoded()));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  static EventRecord event(int index) {
    return new EventRecord(
        index,
        1,
        Instant.ofEpochMilli(index),
        "task|a",
        index,
        3,
        "x/1",
        EventRecord.digest(new byte[] {(byte) index}));
  }

  @Override
  public List<byte[]> seeds() throws IOException {
    List<Hash> leaves = new ArrayList<>();
    ByteArrayOutputStream tile = new ByteArrayOutputStream();
    ByteArrayOutputStream events = new ByteArrayOutputStream();
    for (int index = 1; index <= EVENTS; index++) {
      byte[] leaf = event(index).toBytes();
      leaves.add(Hash.leaf(leaf));
      tile.writeBytes(leaves.getLast().bytes());
      events.writeBytes(ExportLines.event(leaf, index == 2 ? null : new byte[] {(byte) index}));
    }
    String checkpoint = new Checkpoint("skep/fuzz", EVENTS, Hash.root(leaves)).sign(signer);
    ByteArrayOutputStream lines = new ByteArrayOutputStream();
    lines.writeBytes(ExportLines.header(signer.verifier(), checkpoint, ExportStart.FIRST_EVENT));
    lines.writeBytes(ExportLines.tile(0, new TilePath(0, EVENTS), tile.toByteArray(), ""));
    events.writeTo(lines);
    return List.of(lines.toByteArray(), Inputs.gzip(lines.toByteArray()));
  }

  @Override
  public List<String> words() {
    return List.of(
        ExportLines.EVENT_PREFIX,
        ExportLines.PAYLOAD_PREFIX,
        ExportLines.EMPTIED_SUFFIX,
        "\\n",
        "\r\n",
        "[",
        "[],",
        "=");
  }

  @Override
  public int rounds() {
    return 300;
  }

  @Override
  public long allocation(int length) {
    // A compressed input can hold a line of the greatest length.
    return 192L << 20;
  }

  @Override
  public boolean accepts(byte[] input) throws IOException, VerificationException {
    byte[] file = Inputs.isGzip(input) ? input : Inputs.gzip(input);
    try {
      ExportVerifier.verify(
          new ByteArrayInputStream(file), List.of(signer.verifier()), null, (done, all) -> {});
    } catch (VerificationException refused) {
      return false;
    }
    List<ExportedEvent> read = new ArrayList<>();
    ExportedEvent.readAll(new ByteArrayInputStream(file), read::add);
    requireEqual(read.size(), EVENTS, "a verified export has all events");
    for (int index = 1; index <= EVENTS; index++) {
      ExportedEvent each = read.get(index - 1);
      requireEqual(each.event(), event(index), "a verified event is the one that was signed");
      require(
          each.payload() == null || Arrays.equals(each.payload(), new byte[] {(byte) index}),
          "a verified payload is the one that was signed");
    }
    return true;
  }
}
