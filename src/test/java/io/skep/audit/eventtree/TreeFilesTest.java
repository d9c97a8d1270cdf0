package io.skep.audit.eventtree;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.audit.proof.Hash;
import io.skep.external.files.Directories;
import io.skep.model.Sha256;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TreeFilesTest {
  @Test
  void aCutThatCouldNotBeSavedCanBeRepeated(@TempDir Path folder) throws IOException {
    TreeFiles tree = TreeFiles.open(folder);
    tree.append(
        IntStream.range(0, 1_000)
            .mapToObj(leaf -> Hash.parse(Base64.getEncoder().encodeToString(Sha256.of("" + leaf))))
            .toList());
    List<Hash> peaks = tree.rangeAt(700).peaks();
    Files.createDirectories(folder.resolve("frontier/in-the-way"));
    assertThatThrownBy(() -> tree.dropUpTo(512)).isInstanceOf(IOException.class);
    Directories.delete(folder.resolve("frontier"));

    tree.dropUpTo(512);

    TreeFiles reopened = TreeFiles.open(folder);
    assertThat(reopened.archivedLeaves()).isEqualTo(512);
    assertThat(reopened.rangeAt(700).peaks()).isEqualTo(peaks);
  }
}
