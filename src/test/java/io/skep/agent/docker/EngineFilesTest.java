package io.skep.agent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EngineFilesTest {
  @Test
  void linksAreFollowedFromTheEnginesRoot(@TempDir Path root) throws IOException {
    Files.createDirectories(root.resolve("var/lib"));
    Files.createDirectories(root.resolve("disk/docker"));
    Files.createSymbolicLink(root.resolve("var/lib/docker"), Path.of("/disk/docker"));
    Files.createSymbolicLink(root.resolve("disk/docker/volumes"), Path.of("../../../big"));
    Files.createSymbolicLink(root.resolve("loop"), Path.of("/loop"));

    assertThat(EngineFiles.resolveInRoot(root, Path.of("/var/lib/docker/volumes")))
        .contains(root.resolve("big"));
    assertThat(EngineFiles.resolveInRoot(root, Path.of("/loop/volumes"))).isEmpty();
  }
}
