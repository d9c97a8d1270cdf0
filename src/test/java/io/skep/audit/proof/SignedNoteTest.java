package io.skep.audit.proof;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Notes, keys and checkpoints, also those that others have written. */
final class SignedNoteTest {
  /** The example in C2SP signed-note. */
  private static final String KEY =
      "example.com/foo+530d903a+AekyeRrm56hApGFkyQR4ZCbV54Id2LKaANYcrnKv3U2k";

  private static final String NOTE =
      """
      This is an example message.

      — example.com/foo Uw2QOkn8srV1yJGh2VYRlL1Tnagv1YEq6TfXppzi2ONncAlTgK7Ztg1ERYNZXsYjOBH3mFXmRKuwHjG1Yu72IneyaQM=
      """;

  private static final SignerKey SIGNER = SignerKey.create("skep/abc");
  private static final Checkpoint CHECKPOINT =
      new Checkpoint("skep/abc", 7, Hash.leaf(new byte[] {7}));

  @Test
  void theExampleOfTheSpecificationIsVerified() throws VerificationException {
    VerifierKey key = VerifierKey.parse(KEY);
    assertThat(key).hasToString(KEY);
    assertThat(SignedNote.parse(NOTE).signedBy(List.of(key))).containsExactly(key);
    SignedNote changed = SignedNote.parse(NOTE.replace("an example", "another"));
    assertThatThrownBy(() -> changed.signedBy(List.of(key)))
        .isInstanceOf(VerificationException.class);
  }

  @Test
  void aCheckpointIsReadAsItWasSigned() throws VerificationException {
    SignedNote note = SignedNote.parse(CHECKPOINT.sign(SIGNER));
    assertThat(Checkpoint.of(note)).isEqualTo(CHECKPOINT);
    assertThat(note.signedBy(List.of(SIGNER.verifier()))).containsExactly(SIGNER.verifier());
    assertThat(note.signedBy(List.of(SignerKey.create("skep/abc").verifier()))).isEmpty();
  }

  @Test
  void aKeyIsReadAsItWasWritten() throws VerificationException {
    SignerKey read = SignerKey.parse(SIGNER.toText());
    SignedNote note = SignedNote.parse(CHECKPOINT.sign(read));
    assertThat(note.signedBy(List.of(SIGNER.verifier()))).hasSize(1);
    assertThat(read.toString()).doesNotContain(SIGNER.toText().lines().toList().getLast());
  }

  @Test
  void whatIsNoKeyOrNoteIsRefused() {
    assertThatThrownBy(() -> VerifierKey.parse(KEY.replace("530d903a", "530d903b")))
        .hasMessageContaining("expected: NAME+ID+KEY");
    assertThatThrownBy(() -> VerifierKey.parse("foo"))
        .hasMessageContaining("expected: NAME+ID+KEY");
    assertThatThrownBy(() -> SignedNote.parse("text\n")).hasMessageContaining("not a signed note");
    assertThatThrownBy(() -> Checkpoint.of(SignedNote.parse(NOTE)))
        .hasMessageContaining("not a checkpoint");
  }
}
