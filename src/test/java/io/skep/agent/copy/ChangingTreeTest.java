package io.skep.agent.copy;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.external.files.Directories;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Trees that change at random between and during passes, some of which break off. */
@Tag("integration")
class ChangingTreeTest {
  @TempDir Path folder;

  static IntStream seeds() {
    return IntStream.range(0, Integer.getInteger("skep.copy.seeds", 10));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void theLastPassLeavesAnExactCopy(int seed) throws IOException {
    Random random = new Random(seed);
    try (Copy copy = new Copy(folder)) {
      for (int pass = 0; pass < 8; pass++) {
        change(copy.from, random, pass == 0 ? 150 : random.nextInt(40));
        copy.progress = _ -> change(copy.from, random, random.nextInt(3));
        try {
          copy.pass(false, random.nextInt(6) == 0 ? random.nextInt(1 << 20) : Long.MAX_VALUE);
        } catch (IOException e) {
          assertThat(e).hasMessage("the link is broken");
        }
        if (random.nextInt(8) == 0) {
          copy.restartReceiver();
        }
      }
      copy.progress = _ -> {};
      change(copy.from, random, random.nextInt(20));
      copy.last();
      copy.assertEqual();
    }
  }

  @Test
  void aDirectoryCanHaveMoreNamesAndLinksThanTheMemoryHolds() throws IOException {
    try (Copy copy = new Copy(folder)) {
      copy.change(
          "mkdir a; cd a; seq " + (NameIterator.Sorted.MAX_IN_MEMORY + 3000) + " | xargs touch");
      copy.change("mkdir b; ln a/1???? b");
      copy.live();
      copy.change("rm a/10* b/11*; echo new >a/12345");
      assertThat(copy.last().sent()).isLessThan(200_000);
      copy.assertEqual();
    }
  }

  private static void change(Path root, Random random, int times) {
    for (int done = 0; done < times; done++) {
      try {
        change(anywhere(root, random), anywhere(root, random), random);
      } catch (IOException impossible) {
        // Many of the changes do not fit the tree, such as a file below a file.
      }
    }
  }

  private static Path anywhere(Path root, Random random) {
    Path path = root.resolve("n" + random.nextInt(6));
    while (Files.isDirectory(path, NOFOLLOW_LINKS) && random.nextInt(5) > 0) {
      path = path.resolve("n" + random.nextInt(4));
    }
    return path;
  }

  private static void change(Path path, Path other, Random random) throws IOException {
    switch (random.nextInt(12)) {
      case 0, 1 -> Files.createDirectory(path);
      case 2 -> Files.createSymbolicLink(path, Path.of("nowhere" + random.nextInt(2)));
      case 3, 4 -> Files.createLink(path, other);
      case 5, 6 -> Files.move(path, other, ATOMIC_MOVE);
      case 7 -> {
        for (Path each : Directories.walk(path)) {
          Files.delete(each);
        }
      }
      default -> write(path, random);
    }
  }

  private static void write(Path path, Random random) throws IOException {
    int size = random.nextBoolean() ? 100_000 : 3 << 20;
    try (FileChannel file = FileChannel.open(path, CREATE, WRITE, NOFOLLOW_LINKS)) {
      if (random.nextInt(4) == 0) {
        file.truncate(random.nextInt(size));
      }
      byte[] bytes = new byte[random.nextInt(150_000)];
      random.nextBytes(bytes);
      var _ = file.write(ByteBuffer.wrap(bytes), random.nextInt(size));
    }
    Files.setLastModifiedTime(path, FileTime.fromMillis(0));
  }
}
