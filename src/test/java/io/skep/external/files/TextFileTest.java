package io.skep.external.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.membership.discovery.Discovery;
import io.skep.testbed.SavedAs;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A key that was saved with a byte order mark was once taken for a wrong key. */
final class TextFileTest {
  private static final String PUBLIC = "age1" + "q".repeat(58);
  private static final String SECRET = "AGE-SECRET-KEY-1" + "Q".repeat(58);

  @TempDir Path folder;

  @ParameterizedTest
  @EnumSource
  void theTextIsTheSameHoweverItWasSaved(SavedAs way) throws IOException {
    String text = "größe\n\n€ 🐝\n";
    assertThat(TextFile.read(way.write(file(), text))).isEqualTo(text);
    assertThat(TextFile.reader(new ByteArrayInputStream(way.bytes(text))).lines())
        .containsExactly("größe", "", "€ 🐝");
    assertThat(TextFile.read(way.write(file(), ""))).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void soAreKeysAndAddresses(SavedAs way) throws IOException {
    assertThat(AgeKeys.secretKeys(way.write(file(), SECRET + " \n\n"))).containsExactly(SECRET);
    assertThat(AgeKeys.recipients(way.write(file(), PUBLIC + "\u00A0\n#\n" + PUBLIC + " # b\n\n")))
        .containsExactly(PUBLIC, PUBLIC);
    way.write(file(), "10.0.0.1\n# ours\n10.0.0.2:1\u00A0\n\n");
    assertThat(Discovery.of("discovery://file" + file()).find())
        .containsExactly("10.0.0.1", "10.0.0.2:1");
  }

  @Test
  void joinedFilesHaveAMarkInEachPart() throws IOException {
    assertThat(TextFile.read(Files.writeString(file(), "\uFEFFa\r\n\uFEFFb"))).isEqualTo("a\nb");
  }

  @Test
  void aCodePageIsNotGuessedButHarmlessInAComment() throws IOException {
    Files.writeString(file(), PUBLIC + "\n# Jürgen\n", StandardCharsets.ISO_8859_1);
    assertThatThrownBy(() -> TextFile.read(file()))
        .hasMessage(file() + ": line 2 is not UTF-8 (expected: a file saved as UTF-8)");
    assertThat(AgeKeys.recipients(file())).containsExactly(PUBLIC);
  }

  @Test
  void theWrongFileIsNamedButNotQuoted() throws IOException {
    assertThatThrownBy(() -> TextFile.read(file()))
        .hasMessage(file() + " cannot be read: no such file");
    Files.writeString(file(), "# public key: " + PUBLIC + "\n" + SECRET);
    assertThatThrownBy(() -> AgeKeys.recipients(file()))
        .hasMessage(file() + ": line 2 is a secret key (expected: a public key, age1...)");
    Files.writeString(file(), "# " + PUBLIC);
    assertThatThrownBy(() -> AgeKeys.secretKeys(file())).hasMessageContaining("has no secret key");
    assertThatThrownBy(() -> AgeKeys.recipients(file())).hasMessageContaining("has no key");
  }

  private Path file() {
    return folder.resolve("file");
  }
}
