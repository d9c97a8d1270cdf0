package io.skep.agent.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.agent.memory.InMemoryEngine;
import io.skep.model.data.CopyState;
import io.skep.model.data.ExpectedVolume;
import io.skep.model.data.VolumeFinding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a node makes of a recorded volume, after the things that people do to its directory. */
final class VolumeFilesTest {
  @TempDir Path root;
  private Path folder;
  private InMemoryEngine engine;
  private ExpectedVolumeStore node;
  private String id;

  @BeforeEach
  void record() throws IOException {
    boot("disk");
    engine.volumes().create("db", Map.of(), Map.of());
    Files.writeString(folder.resolve("db/_data/rows"), "one");
    id = "";
    id = check(true).id();
    assertThat(id).isNotEmpty();
  }

  private void boot(String disk) throws IOException {
    folder = Files.createDirectories(root.resolve(disk));
    engine = new InMemoryEngine(InstantSource.system()).withVolumes(folder);
    node = new ExpectedVolumeStore(engine, root);
  }

  private VolumeFinding check(boolean keepsFiles) throws IOException {
    return node.check(
            List.of(
                new ExpectedVolume(
                    "db",
                    id,
                    CopyState.FILLED,
                    List.of(),
                    true,
                    false,
                    keepsFiles,
                    ExpectedVolume.Sharing.TASKS)))
        .getFirst();
  }

  @Test
  void aRemovedVolumeIsToldFromAMissingDiskEvenIfAnEmptyOneHasItsName() throws IOException {
    engine.volumes().removeIfUnused("db");
    assertThat(check(true).state()).isEqualTo(CopyState.REMOVED);
    engine.volumes().create("db", Map.of(), Map.of());
    assertThat(check(true).state()).isEqualTo(CopyState.REMOVED);
    boot("other");
    assertThat(check(true).state()).isEqualTo(CopyState.MISSING);
    engine.volumes().create("db", Map.of(), Map.of());
    Files.createDirectory(folder.resolve("db/_data/lost+found"));
    assertThat(check(true).state()).isEqualTo(CopyState.MISSING);
  }

  @Test
  void anotherVolumeWithFilesIsTakenUnderANewId() throws IOException {
    boot("other");
    engine.volumes().create("db", Map.of(), Map.of());
    Files.writeString(folder.resolve("db/_data/rows"), "restored");
    assertThat(check(true).state()).isEqualTo(CopyState.FILLED);
    assertThat(check(true).id()).isNotEmpty().isNotEqualTo(id);
  }

  @Test
  void deletedFilesAreALossOnlyIfNoTaskCanHaveDeletedThem() throws IOException {
    Files.delete(folder.resolve("db/_data/rows"));
    assertThat(check(true).state()).isEqualTo(CopyState.EMPTIED);
    node.files().mark("db", false);
    assertThat(check(true).state()).isEqualTo(CopyState.EMPTY);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "{", "null", "{}", "[1]", "\0\0\0"})
  void aDamagedMarkCostsNoData(String damaged) throws IOException {
    Files.writeString(folder.resolve("db").resolve(VolumeFiles.MARKER_FILE), damaged);
    assertThat(check(true).state()).isEqualTo(CopyState.FILLED);
  }

  @Test
  void theListOfVolumesOutlivesTheDaemon() throws IOException {
    boot("disk");
    assertThat(node.expected()).extracting(ExpectedVolume::name).containsExactly("db");
  }

  @Test
  void aDatabaseIsFoundInASubdirectory() throws IOException {
    assertThat(node.files().holdsDatabase("db")).isFalse();
    Files.writeString(
        Files.createDirectories(folder.resolve("db/_data/18/docker")).resolve("postmaster.pid"),
        "1");
    assertThat(node.files().holdsDatabase("db")).isTrue();
  }
}
