package io.skep.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.skep.entity.access.AccessEvent;
import io.skep.journal.EventNames;
import io.skep.journal.TermOpened;
import io.skep.model.Release;
import io.skep.proof.ExportedEvent;
import io.skep.proof.ForgedException;
import io.skep.testbed.LocalDaemon;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The rules of {@code docs/storage-format.md}, with the data directories that released versions
 * wrote.
 */
final class ReleasesTest {
  private static final Path KEPT = Path.of("src/test/resources/releases");

  @TempDir Path folder;

  static Stream<String> releases() {
    return Stream.of(KEPT.toFile().list()).filter(name -> name.endsWith(".tar.gz"));
  }

  @ParameterizedTest
  @MethodSource("releases")
  void onlyOldEventsAreWrittenUntilTheUpgradeIsFinished(String release) throws IOException {
    Ran.of(LocalDaemon.SOON, List.of("tar", "-xf", KEPT + "/" + release, "-C", folder.toString()))
        .orThrow();
    Path data = folder.resolve("data");
    try (LocalDaemon daemon = new LocalDaemon(data)) {
      assertThat(daemon.get("/configs/page").at("/Spec/Data").asText()).isEqualTo("eA==");
      assertThat(daemon.get("/skep/v1/services/web/revisions").path("revisions")).hasSize(2);
      int format = daemon.get("/skep/v1/upgrade").path("format").asInt();
      daemon.create("new");
      daemon.skep("rollback", "web").orThrow();
      await()
          .atMost(LocalDaemon.SOON)
          .until(() -> daemon.skep("upgrade").out().contains(Release.CURRENT.version()));
      if (format < AccessEvent.FORMAT) {
        assertThat(daemon.skep("access", "enable").err()).contains("skep upgrade finish");
      }
      assertThat(written(daemon)).contains("service-rolled-back/1").isSubsetOf(manifests(format));
      daemon.skep("upgrade", "finish").orThrow();
      assertThat(daemon.get("/skep/v1/upgrade").path("format").asInt())
          .isEqualTo(Release.CURRENT.format());
    }
    assertThat(data.resolve("swarm/format")).hasContent("" + Release.CURRENT.format());
    try (Stream<Path> files = Files.list(data.resolve("swarm/journal/store"))) {
      assertThat(files.filter(file -> file.toString().endsWith(".sst")).toList())
          .isNotEmpty()
          .allSatisfy(
              table -> {
                byte[] bytes = Files.readAllBytes(table);
                assertThat(bytes[bytes.length - 12])
                    .as("format_version in RocksDB's footer")
                    .isEqualTo((byte) 6);
              });
    }
    Files.writeString(data.resolve("swarm/format"), "99");
    assertThatThrownBy(() -> new LocalDaemon(data)).hasMessageContaining("has format 99");
  }

  @Test
  void everyEventBelongsToAFormat() throws IOException {
    assertThat(EventNames.all())
        .filteredOn(name -> !name.equals("content-removed"))
        .isSubsetOf(
            manifests(Release.CURRENT.format()).stream().map(each -> each.split("/")[0]).toList());
  }

  private Set<String> written(LocalDaemon daemon) throws IOException {
    daemon.skep("export", "--out", folder + "/export").orThrow();
    Set<String> manifests = new TreeSet<>();
    try (InputStream in = Files.newInputStream(folder.resolve("export"))) {
      ExportedEvent.readAll(
          in,
          each -> {
            if (!each.event().entity().equals(TermOpened.PERSISTENCE_ID)) {
              manifests.add(each.event().manifest());
            }
          });
    } catch (ForgedException e) {
      throw new AssertionError(e);
    }
    return manifests;
  }

  private static List<String> manifests(int format) throws IOException {
    List<String> all = new ArrayList<>();
    for (int each = 1; each <= format; each++) {
      all.addAll(Files.readAllLines(KEPT.resolve("format-" + each + ".txt")));
    }
    return all;
  }
}
