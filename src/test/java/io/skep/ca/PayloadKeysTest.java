package io.skep.ca;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.model.Sealed;
import io.skep.model.SealedBytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Payload keys, which can be destroyed individually. */
final class PayloadKeysTest {
  private static final byte[] PLAIN = "hidden".getBytes(StandardCharsets.UTF_8);

  @TempDir Path folder;
  private Path file;
  private SecretCipher secretCipher;

  @BeforeEach
  void open() throws IOException {
    secretCipher = SecretCipher.of(new byte[32]);
    file = folder.resolve("keys").resolve("payload.keys");
  }

  @Test
  void aLargeFileIsTheSealedExport() throws IOException {
    PayloadKeys keys = PayloadKeys.open(file, secretCipher);
    for (int removed = 0; removed < 40; removed++) {
      keys.destroy(List.of("secret|" + removed));

      assertThat(secretCipher.decrypt(new Sealed(Files.readString(file)))).isEqualTo(keys.export());
    }
  }

  @Test
  void aDestroyedKeyIsGoneForGoodAndNoOtherIs() throws IOException {
    PayloadKeys keys = PayloadKeys.open(file, secretCipher);
    SealedBytes one = keys.seal("secret|one", PLAIN);
    SealedBytes two = keys.seal("secret|two", PLAIN);

    keys.destroy(List.of("secret|one"));

    for (PayloadKeys each : List.of(keys, PayloadKeys.open(file, secretCipher))) {
      assertThat(each.open("secret|one", one)).isEmpty();
      assertThat(each.open("secret|two", two)).hasValue(PLAIN);
      assertThatThrownBy(() -> each.seal("secret|one", PLAIN))
          .isInstanceOf(IllegalStateException.class);
    }
  }

  @Test
  void whateverIsDestroyedTheRestAgreesWithAListOfKeys() {
    Random random = new Random(7);
    KeyTree tree = KeyTree.create(new java.security.SecureRandom());
    Map<String, byte[]> keys = new HashMap<>();
    for (int i = 0; i < 200; i++) {
      keys.put("o" + i, tree.key("o" + i).orElseThrow());
    }
    assertThat(keys.values().stream().map(java.util.Arrays::toString).distinct()).hasSize(200);
    Set<String> gone = new HashSet<>();
    for (int round = 0; round < 60; round++) {
      String next = "o" + random.nextInt(200);
      assertThat(tree.destroy(next)).isEqualTo(gone.add(next));
      tree = KeyTree.of(tree.toBytes());
    }
    for (Map.Entry<String, byte[]> each : keys.entrySet()) {
      if (gone.contains(each.getKey())) {
        assertThat(tree.key(each.getKey())).as(each.getKey()).isEmpty();
      } else {
        assertThat(tree.key(each.getKey())).as(each.getKey()).hasValue(each.getValue());
      }
    }
    assertThat(tree.toBytes().length).isLessThanOrEqualTo(60 * 64 * 41);
  }

  @Test
  void managersThatDestroyInAnyOrderStayAlike() throws IOException {
    PayloadKeys first = PayloadKeys.open(file, secretCipher);
    SealedBytes kept = first.seal("config|kept", PLAIN);
    SealedBytes gone = first.seal("config|a", PLAIN);
    Path other = folder.resolve("other").resolve("payload.keys");
    PayloadKeys.install(other, secretCipher, first.export());
    PayloadKeys second = PayloadKeys.open(other, secretCipher);

    first.destroy(List.of("config|a"));
    first.destroy(List.of("config|b"));
    second.destroy(List.of("config|b", "config|a"));

    assertThat(second.open("config|kept", kept)).hasValue(PLAIN);
    assertThat(second.open("config|a", gone)).isEmpty();
    PayloadKeys.install(other, secretCipher, first.export());
    assertThat(PayloadKeys.open(other, secretCipher).open("config|a", gone)).isEmpty();
  }

  /** A save links the old file first, to overwrite it once the new one has taken its name. */
  @Test
  void aSaveThatEndsBeforeItsRenameKeepsTheKeys() throws IOException {
    SealedBytes one = PayloadKeys.open(file, secretCipher).seal("secret|one", PLAIN);
    Path link = Files.createLink(file.resolveSibling(".payload.old"), file);

    assertThat(PayloadKeys.open(file, secretCipher).open("secret|one", one)).hasValue(PLAIN);
    assertThat(link).doesNotExist();
  }

  @Test
  void aSaveThatEndsAfterItsRenameStillOverwritesTheOldKeys() throws IOException {
    PayloadKeys.open(file, secretCipher);
    Path old = Files.copy(file, file.resolveSibling(".payload.old"));
    Path content = Files.createLink(folder.resolve("content"), old);

    PayloadKeys.open(file, secretCipher);

    assertThat(old).doesNotExist();
    assertThat(Files.readAllBytes(content)).containsOnly(0);
  }

  @Test
  void aPayloadIsItsObjectsAlone() throws IOException {
    PayloadKeys keys = PayloadKeys.open(file, secretCipher);
    SealedBytes one = keys.seal("secret|one", PLAIN);

    assertThatThrownBy(() -> keys.open("secret|two", one))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("secret|two");
  }

  @Test
  void theFileIsSealedItsOwnersAloneAndLeavesNoOldOneBehind() throws IOException {
    PayloadKeys keys = PayloadKeys.open(file, secretCipher);
    String before = Files.readString(file);
    keys.destroy(List.of("secret|one"));
    keys.destroy(List.of("secret|one"));

    assertThat(Files.readString(file)).isNotEqualTo(before).doesNotContain(keys.export());
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    try (var all = Files.list(folder.resolve("keys"))) {
      assertThat(all).containsExactly(file);
    }
    SecretCipher stranger = SecretCipher.of("x".repeat(32).getBytes(StandardCharsets.UTF_8));
    assertThatThrownBy(() -> PayloadKeys.open(file, stranger))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void bytesThatAreNoTreeAreRefused() {
    assertThatThrownBy(() -> KeyTree.of(new byte[40])).isInstanceOf(IllegalArgumentException.class);
  }
}
