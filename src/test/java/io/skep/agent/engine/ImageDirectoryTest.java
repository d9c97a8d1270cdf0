package io.skep.agent.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With the containerd store, the cleanup measured the engine's directory, which has no images. */
final class ImageDirectoryTest {
  private static final String SYSTEMS = "/run/containerd/containerd.sock";

  @TempDir Path host;

  private Optional<Path> found(String status, String socket) throws IOException {
    String info =
        """
        {"DockerRootDir": "/srv/docker", "DriverStatus": [%s], "Containerd": {"Address": "%s"}}"""
            .formatted(status, socket);
    return new ImageDirectory(host).of(new ObjectMapper().readTree(info));
  }

  private Optional<Path> withContainerd(String socket) throws IOException {
    return found("[\"driver-type\", \"io.containerd.snapshotter.v1\"]", socket);
  }

  private Path store(String root) throws IOException {
    Files.createDirectories(host.resolve(root).resolve("io.containerd.content.v1.content"));
    return host.resolve(root);
  }

  private void write(String file, String text) throws IOException {
    Files.createDirectories(host.resolve(file).getParent());
    Files.writeString(host.resolve(file), text);
  }

  @Test
  void theClassicStoreIsInTheEnginesDirectory() throws IOException {
    store("var/lib/containerd");
    assertThat(found("[\"Backing Filesystem\", \"extfs\"]", SYSTEMS))
        .hasValue(host.resolve("srv/docker"));
  }

  @Test
  void theSocketTellsTheSystemsContainerdFromTheEnginesOwn() throws IOException {
    Path systems = store("var/lib/containerd");
    Path own = store("srv/docker/containerd/daemon");
    write("etc/containerd/config.toml", "disabled_plugins = [\"cri\"]\n#root = \"/mnt/old\"\n");
    assertThat(withContainerd(SYSTEMS)).hasValue(systems);
    assertThat(withContainerd("/var" + SYSTEMS)).hasValue(systems);
    assertThat(withContainerd("/var/run/docker/containerd/containerd.sock")).hasValue(own);

    assertThat(withContainerd("")).hasValue(own);
    write(SYSTEMS.substring(1), "");
    assertThat(withContainerd("")).hasValue(systems);
  }

  @Test
  void containerdsSettingsMoveItsDirectoryAndItsSocket() throws IOException {
    store("var/lib/containerd");
    Path moved = store("mnt/big disk");
    write(
        "etc/containerd/config.toml",
        """
        version = 2
        root = '/mnt/big disk' # moved
        [debug]
          address = "/run/debug.sock"
        [grpc]
          address = "/run/other.sock"
        """);
    assertThat(withContainerd(SYSTEMS)).hasValue(moved);
    assertThat(withContainerd("/run/other.sock")).hasValue(moved);
    assertThat(withContainerd("/run/debug.sock")).isEmpty();
  }

  @Test
  void theRootOfAPluginIsNotContainerds() throws IOException {
    store("mnt/plugin");
    Path usual = store("var/lib/containerd");
    write("etc/containerd/config.toml", "[plugins.\"a.b\"]\n  root = \"/mnt/plugin\"\n");
    assertThat(withContainerd(SYSTEMS)).hasValue(usual);
  }

  @Test
  void aDirectoryWithoutAStoreIsNotTaken() throws IOException {
    Files.createDirectories(host.resolve("var/lib/containerd"));
    Files.createDirectories(host.resolve("srv/docker"));
    assertThat(withContainerd(SYSTEMS)).isEmpty();
  }
}
