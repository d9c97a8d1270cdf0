package io.skep.model.socket;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class EngineSocketMountsTest {
  private static final List<String> SOCKET = List.of("/data", "/var/run/docker.sock");

  @ParameterizedTest
  @CsvSource({
    "/var/run/docker.sock, true",
    "/run/docker.sock, true",
    "//var/run/./x/../docker.sock, true",
    "/var/run/, true",
    "/run, true",
    "/, false",
    "'', false",
    "run/docker.sock, false",
    "/var/runner/docker.sock, false",
    "/run/skep/skep.sock, false",
    "/run/skep/passed/1/task.sock, false",
  })
  void theSourceOfAMountDecides(String source, boolean lone) {
    assertThat(EngineSocketMounts.mountsEngineSocket(Map.of(), List.of(source))).isEqualTo(lone);
  }

  @Test
  void tasksAndContainersThatAskForTheEngineDoNotCount() {
    assertThat(EngineSocketMounts.mountsEngineSocket(Map.of("io.skep.socket", "swarm"), SOCKET))
        .isTrue();
    assertThat(EngineSocketMounts.mountsEngineSocket(Map.of("io.skep.socket", "engine"), SOCKET))
        .isFalse();
    assertThat(
            EngineSocketMounts.mountsEngineSocket(Map.of("com.docker.swarm.task.id", "t"), SOCKET))
        .isFalse();
  }

  @Test
  void theUsualPathDoesNotCountOnceTheEngineHasMoved() {
    List<String> moved = List.of(SocketPaths.RELOCATED_ENGINE);
    assertThat(
            EngineSocketMounts.mountsEngineSocket(
                Map.of(), List.of("/run", SocketPaths.DEFAULT), moved))
        .isFalse();
    assertThat(EngineSocketMounts.mountsEngineSocket(Map.of(), moved, moved)).isTrue();
  }
}
