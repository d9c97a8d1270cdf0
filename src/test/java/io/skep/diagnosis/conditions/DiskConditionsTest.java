package io.skep.diagnosis.conditions;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.spec.node.NodeCondition;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DiskConditionsTest {
  @TempDir Path folder;

  @Test
  void aGoodDiskHasNoConditionAndKeepsNoFile() {
    assertThat(DiskConditions.ofDataDirectory(folder)).isEmpty();
    assertThat(DiskConditions.ofEngineRoot(folder)).isEmpty();
    assertThat(DiskConditions.ofEngineRoot(folder.resolve("in-another-container"))).isEmpty();
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void aWriteWithoutSpaceIsAFullDisk() throws IOException {
    Files.createSymbolicLink(folder.resolve("write-probe"), Path.of("/dev/full"));

    NodeCondition found = DiskConditions.ofDataDirectory(folder).orElseThrow();

    assertThat(found.type()).isEqualTo("DiskFull");
    assertThat(found.message()).contains("no space left", folder.toString());
  }

  @Test
  void anotherFailedWriteIsNamedInTheSystemsWords() throws IOException {
    Files.createDirectory(folder.resolve("write-probe"));

    NodeCondition found = DiskConditions.ofDataDirectory(folder).orElseThrow();

    assertThat(found.type()).isEqualTo("DiskReadOnly");
    assertThat(found.message()).contains("(Is a directory)");
  }

  @Test
  void inodesAreCountedAsStatDoes() {
    String total = Ran.of(List.of("stat", "-f", "-c", "%c", "/dev/shm")).orThrow();

    Inodes inodes = Inodes.of(Path.of("/dev/shm")).orElseThrow();

    assertThat(inodes.total()).isEqualTo(Long.parseLong(total.strip()));
    assertThat(inodes.free()).isBetween(0L, inodes.total());
    assertThat(Inodes.of(folder.resolve("missing"))).isEmpty();
  }

  @Test
  void aNewKernelMarksAFailedDiskByAnOptionOfItsOwn() {
    String mount = "22 1 8:1 / / rw,relatime - ext4 /dev/sda1 rw,errors=remount-ro,emergency_ro";

    assertThat(DiskConditions.isOnReadOnlyFileSystem(Path.of("/var"), List.of(mount))).isTrue();
  }

  @Test
  void theReadOnlyViewOfTheUnitIsNoReadOnlyDisk() {
    List<String> mounts =
        List.of(
            "22 1 8:1 / / ro,relatime shared:1 - ext4 /dev/sda1 rw,errors=remount-ro",
            "23 22 8:2 / /mnt/my\\040data ro,relatime - ext4 /dev/sdb1 ro,errors=remount-ro");

    assertThat(DiskConditions.isOnReadOnlyFileSystem(Path.of("/var/lib/docker"), mounts)).isFalse();
    assertThat(DiskConditions.isOnReadOnlyFileSystem(Path.of("/mnt/my data/docker"), mounts))
        .isTrue();
  }
}
