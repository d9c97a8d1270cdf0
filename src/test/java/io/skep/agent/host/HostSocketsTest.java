package io.skep.agent.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.spec.DockerSocketLabels;
import io.skep.model.spec.container.BindOptions;
import io.skep.model.spec.container.Mount;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which mounts of a task lead to its own socket of the API. */
final class HostSocketsTest {
  private static final DockerSocketLabels PLAIN = new DockerSocketLabels(false, null);
  private static final HostSockets HOST =
      new HostSockets(Path.of("/srv/engine.sock"), List.of(Path.of("/run/skep/skep.sock")), true);

  private static List<Mount> mounts(HostSockets host, DockerSocketLabels labels, Mount... written) {
    return host.redirectMounts(List.of(written), labels, () -> Path.of("/own"));
  }

  @ParameterizedTest
  @CsvSource({
    "/var/run/docker.sock, false, , /own",
    "/run/docker.sock, false, , /own",
    "//var/run/docker.sock, false, , /own",
    "/var/./run//docker.sock/, false, , /own",
    "/srv/engine.sock, false, , /own",
    "/var/run/docker.sock.bak, false, , /var/run/docker.sock.bak",
    "/var/runner/docker.sock, false, , /var/runner/docker.sock",
    "/var/run/docker.sock, true, , /srv/engine.sock",
    "/var/run, true, , /var/run",
    "/run/skep/skep.sock, false, , /run/skep/skep.sock",
    "/var/run/skep/skep.sock, false, viewer, /own",
  })
  void onlyTheSourceChanges(String source, boolean engine, String role, String mounted) {
    assertThat(mounts(HOST, new DockerSocketLabels(engine, role), Mount.bind(source, "/s", true)))
        .containsExactly(Mount.bind(mounted, "/s", true));
  }

  @Test
  void theSocketInAMountedDirectoryIsCoveredOnce() {
    Mount directory = Mount.bind("/var/run", "/host", true);
    Mount cover = Mount.bind("/own", "/host/docker.sock", true);
    assertThat(mounts(HOST, PLAIN, directory)).containsExactly(directory, cover);
    assertThat(mounts(HOST, PLAIN, directory, cover.withSource("/run/docker.sock")))
        .containsExactly(directory, cover);
  }

  @Test
  void nothingIsCoveredIfThatWouldShowOnTheHost() {
    Mount directory = Mount.bind("/run", "/host", false);
    assertThat(mounts(new HostSockets(null, List.of(), false), PLAIN, directory))
        .containsExactly(directory);
    BindOptions options = new BindOptions("rshared", false, false, false, false);
    Mount shared = new Mount("bind", "/run", "/host", false, null, options, null, null, null, null);
    assertThat(mounts(HOST, PLAIN, shared)).containsExactly(shared);
  }
}
