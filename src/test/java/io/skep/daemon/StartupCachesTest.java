package io.skep.daemon;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The launcher creates the start-up cache in a process beside the daemon, so that the first start
 * is not delayed. This process must not outlive the daemon, or such processes would accumulate on a
 * host with many restarts.
 */
final class StartupCachesTest {

  @TempDir private Path folder;

  @Test
  void nothingThatMakesCachesOutlivesTheDaemon() throws Exception {
    String launcher = installed().toString();
    List<ProcessHandle> started;
    try (StartupCaches _ = StartupCaches.create(launcher).orElseThrow()) {
      // The launcher's watcher, its monitor for this process, the process that does the work, and
      // its sleep.
      await().until(() -> startedBy(launcher).anyMatch(each -> calls(each, "sleep")));
      started = startedBy(launcher).toList();
      assertThat(started).hasSizeGreaterThanOrEqualTo(4);
    }
    // They were killed, but their new parent may not have reaped them yet.
    await().until(() -> started.stream().noneMatch(ProcessHandle::isAlive));
  }

  @Test
  void aLauncherThatIsGoneStopsNobody() {
    assertThat(StartupCaches.create(folder.resolve("gone").toString())).isEmpty();
  }

  /** Installs the launcher with a fake jar. */
  private Path installed() throws IOException {
    Path parts = Files.createDirectories(folder.resolve("deploy/launcher"));
    try (Stream<Path> all = Files.list(Path.of("deploy/launcher"))) {
      for (Path part : all.toList()) {
        Files.copy(part, parts.resolve(part.getFileName()));
      }
    }
    Files.createFile(folder.resolve("skep.jar"));
    return Files.copy(Path.of("skep"), folder.resolve("skep"));
  }

  /** Returns the launcher's process and its descendants; other tests may have children too. */
  private static Stream<ProcessHandle> startedBy(String launcher) {
    return ProcessHandle.current()
        .children()
        .filter(child -> child.info().commandLine().orElse("").contains(launcher))
        .flatMap(child -> Stream.concat(Stream.of(child), child.descendants()));
  }

  private static boolean calls(ProcessHandle process, String program) {
    return process.info().command().filter(path -> path.endsWith(program)).isPresent();
  }
}
