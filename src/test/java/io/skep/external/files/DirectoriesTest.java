package io.skep.external.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DirectoriesTest {
  @TempDir private Path folder;

  @Test
  void aTreeIsListedWhileItsEntriesComeAndGo() throws Exception {
    Path kept = Files.createFile(Files.createDirectory(folder.resolve("below")).resolve("kept"));
    try (ExecutorService other = Executors.newSingleThreadExecutor()) {
      Future<?> changes =
          other.submit(
              () -> {
                for (int round = 0; round < 1000; round++) {
                  Path passing = Files.createDirectory(folder.resolve("passing" + round));
                  Files.delete(Files.createFile(passing.resolve("file")));
                  Files.delete(passing);
                }
                return null;
              });
      do {
        assertThat(Directories.walk(folder)).contains(folder, kept.getParent(), kept);
      } while (!changes.isDone());
      changes.get();
    }
  }

  @Test
  void aDanglingLinkIsDeleted() throws IOException {
    Directories.delete(Files.createSymbolicLink(folder.resolve("link"), folder.resolve("none")));

    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void deletingFollowsNoLink() throws IOException {
    Path kept = Files.createFile(Files.createDirectory(folder.resolve("other")).resolve("kept"));
    Path tree = Files.createDirectory(folder.resolve("tree"));
    Files.createSymbolicLink(tree.resolve("link"), kept.getParent());

    Directories.delete(tree);
    Directories.delete(tree);

    assertThat(Directories.walk(folder)).containsExactly(kept, kept.getParent(), folder);
  }
}
