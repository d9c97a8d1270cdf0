package io.skep.daemon;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.security.auth.module.UnixSystem;
import io.skep.testbed.LocalDaemon;
import io.skep.testbed.Ran;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Backups, exports and the archive on mounts that fail. On rclone without its cache, all of them
 * were once left empty after a success had been reported.
 */
@Tag("integration")
final class BackupMountTest {
  @TempDir Path folder;
  private Path mount;
  private Path bucket;

  @BeforeEach
  void directories() throws IOException {
    assumeTrue(
        Files.isWritable(Path.of("/dev/fuse")) && new UnixSystem().getUid() == 0,
        "needs root and FUSE");
    mount = Files.createDirectory(folder.resolve("archive-mount"));
    bucket = Files.createDirectory(folder.resolve("bucket"));
  }

  @AfterEach
  void unmount() {
    var _ = run("umount", "--lazy", "" + mount);
  }

  private static Ran run(String... command) {
    return Ran.of(List.of(command));
  }

  /** Runs the command in a process of its own, which has its own state directory. */
  private Ran skep(LocalDaemon daemon, String arguments) {
    return run(
        "env",
        "XDG_STATE_HOME=" + folder,
        "DOCKER_HOST=" + daemon.host(),
        "CLASSPATH="
            + Stream.of(System.getProperty("java.class.path").split(":"))
                .map(entry -> new File(entry).getAbsolutePath())
                .collect(Collectors.joining(":")),
        "sh",
        "-c",
        "cd %s && %s/bin/java -XX:TieredStopAtLevel=1 io.skep.cli.Main %s"
            .formatted(folder, System.getProperty("java.home"), arguments));
  }

  private List<File> stored() {
    return List.of(
        bucket.toFile().listFiles((_, name) -> name.endsWith(".age") || name.endsWith(".gz")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"off", "writes"})
  void whatIsReportedAsSavedIsInTheBucket(String cache) throws Exception {
    run(
            "sh",
            "-c",
            "rclone mount --daemon --config /dev/null --cache-dir %s/cache --vfs-write-back 0s --vfs-cache-mode %s %s %s >/dev/null 2>&1"
                .formatted(folder, cache, bucket, mount))
        .orThrow();
    Files.createDirectory(mount.resolve("pieces"));
    try (ArchivedSwarms swarms = new ArchivedSwarms(folder)) {
      LocalDaemon daemon =
          swarms.start("manager", "skep.retention.archive = \"" + mount + "/pieces\"");
      daemon.init();
      swarms.churn(300);
      ArchivedSwarms.awaitArchived(daemon, 256);
      skep(daemon, "backup -R recipients --keep 1 archive-mount").orThrow();
      skep(daemon, "backup -R recipients --keep 1 archive-mount").orThrow();
      skep(daemon, "export --out archive-mount/all.gz").orThrow();
      await()
          .until(
              () -> stored().size() == 2 && stored().stream().allMatch(file -> file.length() > 0));
      skep(daemon, "verify bucket/all.gz --archive bucket/pieces --key-file key").orThrow();
      File backup =
          stored().stream()
              .filter(file -> file.getName().endsWith(".age"))
              .findFirst()
              .orElseThrow();
      swarms.restore("restored", "" + backup, "--dry-run").orThrow();

      run("umount", "--lazy", "" + mount).orThrow();
      Ran gone = skep(daemon, "backup -R recipients --keep 1 archive-mount");
      assertThat(gone.exit()).isOne();
      assertThat(gone.err()).contains("nothing is mounted on " + mount);
      assertThat(mount).isEmptyDirectory();
    }
  }

  @Test
  void aFullDiskCostsNoEarlierFileAndIsNoSuccess() throws Exception {
    run("mount", "-t", "tmpfs", "-o", "size=256k", "tmpfs", "" + mount).orThrow();
    try (ArchivedSwarms swarms = new ArchivedSwarms(folder)) {
      LocalDaemon daemon = swarms.start("manager", "skep.backup.max-age = 1s");
      daemon.init();
      await()
          .until(
              () ->
                  daemon
                      .skep("health")
                      .out()
                      .contains("No backup through this node has succeeded"));
      assertThat(daemon.skep("api", "GET", "/skep/v1/metrics").out())
          .contains("{type=\"BackupOverdue\"} 1")
          .doesNotContain("\nskep_backup_last");
      skep(daemon, "backup -R recipients archive-mount/a.age").orThrow();
      assertThat(daemon.skep("api", "GET", "/skep/v1/metrics").out())
          .contains("\nskep_backup_last_success_timestamp_seconds ");
      byte[] good = Files.readAllBytes(mount.resolve("a.age"));

      assertThat(skep(daemon, "backup archive-mount/a.age >/dev/full").err())
          .contains("no backup was kept");
      var _ = run("sh", "-c", "cat /dev/zero >" + mount + "/filler");
      for (String command :
          List.of(
              "backup -R recipients --keep 1 archive-mount/a.age",
              "export --out archive-mount/all.gz",
              "export --compose --out archive-mount/stack.yaml",
              "log >/dev/full")) {
        assertThat(skep(daemon, command).exit()).as(command).isOne();
      }
      assertThat(mount.toFile().list()).containsExactlyInAnyOrder("a.age", "filler");
      assertThat(mount.resolve("a.age")).hasBinaryContent(good);
    }
  }
}
