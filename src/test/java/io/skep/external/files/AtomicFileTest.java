package io.skep.external.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AtomicFileTest {
  @TempDir Path folder;
  private Path file;

  @BeforeEach
  void anOldFile() throws IOException {
    file = Files.writeString(folder.resolve("state"), "old");
  }

  private static void replace(Path file, String content) throws IOException {
    AtomicFile.replace(file, content.getBytes(UTF_8), AtomicFile.PRIVATE);
  }

  private static String permissions(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }

  private List<Path> all() throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.toList();
    }
  }

  @Test
  void theOldContentStaysUntilTheCommit() throws IOException {
    try (AtomicFile next = AtomicFile.open(file, AtomicFile.PRIVATE)) {
      assertThat(permissions(next.temporary())).isEqualTo("rw-------");
      next.out().write("new".getBytes(UTF_8));
      next.sync();
      assertThat(file).hasContent("old");
      next.commit();
    }
    assertThat(file).hasContent("new");
    assertThat(permissions(file)).isEqualTo("rw-------");
    assertThat(all()).containsExactly(file);
  }

  @Test
  void aFailedWriteLeavesOnlyTheOldFile() throws IOException {
    try (AtomicFile next = AtomicFile.open(file, AtomicFile.PRIVATE)) {
      next.out().write("half".getBytes(UTF_8));
    }
    assertThat(file).hasContent("old");
    assertThat(all()).containsExactly(file);
  }

  @Test
  void whatACrashHasLeftIsGoneAfterTheNextWrite() throws IOException {
    Files.writeString(folder.resolve("state.new"), "longer than the next content");
    replace(file, "new");
    assertThat(file).hasContent("new");
    assertThat(all()).containsExactly(file);
  }

  @Test
  void aRemovedDirectoryDoesNotComeBack() throws IOException {
    assertThatThrownBy(() -> replace(folder.resolve("swarm/state"), "new"))
        .isInstanceOf(NoSuchFileException.class);
    assertThat(all()).containsExactly(file);
  }

  @Test
  void aCommandLeavesTheOtherFilesOfTheUserAlone() throws IOException {
    Path other = Files.writeString(folder.resolve("state.new"), "mine");
    try (AtomicFile next = AtomicFile.openForUser(file)) {
      next.out().write("new".getBytes(UTF_8));
      next.commit();
    }
    assertThat(file).hasContent("new");
    assertThat(permissions(file)).isEqualTo("rw-------");
    assertThat(other).hasContent("mine");
    assertThat(all()).containsExactlyInAnyOrder(file, other);
  }

  @Test
  void writersOfOneFileDoNotMixTheirContent() throws Exception {
    List<String> contents = IntStream.range(0, 10).mapToObj(i -> ("" + i).repeat(9999)).toList();
    try (ExecutorService threads = Executors.newFixedThreadPool(contents.size())) {
      for (Future<String> read : threads.invokeAll(contents.stream().map(this::writer).toList())) {
        assertThat(read.get()).isIn(contents);
      }
    }
    assertThat(all()).containsExactly(file);
  }

  private Callable<String> writer(String content) {
    return () -> {
      replace(file, content);
      return Files.readString(file);
    };
  }

  @Test
  void deletingADirectoryKeepsWhatItsLinksName() throws IOException {
    Path tree = folder.resolve("tree");
    Files.createSymbolicLink(Files.createDirectories(tree.resolve("in")).resolve("link"), folder);
    Directories.delete(tree);
    Directories.delete(tree);
    assertThat(all()).containsExactly(file);
  }

  @Test
  void aFileThatIsNotReadBackReplacesNothing() throws IOException {
    for (String stored : List.of("", "ne", "NEW", "newer")) {
      try (AtomicFile next = AtomicFile.openForUser(file)) {
        next.out().write("new".getBytes(UTF_8));
        Files.writeString(next.temporary(), stored);
        assertThatThrownBy(next::commit)
            .hasMessageContaining("was not read back as it was written");
      }
      assertThat(file).hasContent("old");
      assertThat(all()).containsExactly(file);
    }
  }

  @Test
  void aFileThatChangesWithItsNameIsNoSuccess() throws IOException {
    try (AtomicFile next = AtomicFile.openShared(file, AtomicFile.PUBLIC)) {
      next.out().write("new".getBytes(UTF_8));
      next.sync();
      Files.writeString(next.temporary(), "");
      assertThatThrownBy(next::commit)
          .hasMessageEndingWith("it has 0 bytes (expected: the 3 bytes written)");
    }
  }
}
