package io.skep.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.cli.backup.BackupDestination.Kind;
import io.skep.cli.backup.BackupDestination.Saved;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A second backup under one name once replaced the first, whose key opened nothing any more. */
final class BackupDestinationTest {
  private static final String HEAD = "age-encryption.org/v1 night ";

  @TempDir Path folder;

  @Test
  void backupsWithKeysOfTheirOwnAllStayUntilANumberIsAskedFor() throws IOException {
    Path file = folder.resolve("first.age");
    save(file, Kind.ADDITIONAL, 1);
    save(file, Kind.ADDITIONAL, 2);
    Saved last = save(file, Kind.ADDITIONAL, 3);
    assertThat(file).hasContent(HEAD + 3);
    assertThat(last.earlier()).hasContent(HEAD + 2);
    assertThat(contents()).containsExactlyInAnyOrder("1", "2", "3");
    new BackupDestination(file).prune(last, 2);
    assertThat(contents()).containsExactlyInAnyOrder("2", "3");
  }

  @Test
  void oneNameEveryNightNeedsTheSpaceOfTwoBackups() throws IOException {
    Path file = Files.createFile(folder.resolve("nightly.age"));
    for (int night = 1; night <= 4; night++) {
      save(file, Kind.REPLACING, night);
    }
    assertThat(file).hasContent(HEAD + 4);
    assertThat(folder.resolve("nightly.age.previous")).hasContent(HEAD + 3);
    assertThat(contents()).hasSize(2);
    save(file, Kind.STALE, 5);
    assertThat(contents()).containsExactlyInAnyOrder("3", "4", "5");
  }

  @Test
  void aFileThatIsNoBackupIsNeverDeleted() throws IOException {
    Path file = Files.writeString(folder.resolve("backup.key"), "the key");
    save(file, Kind.REPLACING, 1);
    new BackupDestination(file).prune(save(file, Kind.ADDITIONAL, 2), 1);
    assertThat(contents()).containsExactlyInAnyOrder("the key", "2");
  }

  @Test
  void neitherStaleBackupsNorAWrongClockDisplaceGoodOnes() throws IOException {
    save(folder, Kind.ADDITIONAL, 2);
    save(folder, Kind.ADDITIONAL, 3);
    save(folder, Kind.STALE, 4);
    new BackupDestination(folder).prune(save(folder, Kind.ADDITIONAL, 1), 2);
    assertThat(contents()).containsExactlyInAnyOrder("1", "3", "4");
  }

  @Test
  void aBackupThatBreaksOffChangesNothing() throws IOException {
    Path file = folder.resolve("nightly.age");
    save(file, Kind.REPLACING, 1);
    InputStream closed = InputStream.nullInputStream();
    closed.close();
    assertThatThrownBy(
            () -> new BackupDestination(file).save(closed, Kind.REPLACING, Instant.EPOCH))
        .isInstanceOf(IOException.class);
    assertThat(folder.toFile().list()).containsExactly("nightly.age");
    assertThat(file).hasContent(HEAD + 1);
  }

  private static Saved save(Path place, Kind kind, int night) throws IOException {
    Instant time = Instant.parse("2026-01-0" + night + "T03:00:00Z");
    byte[] bytes = (HEAD + night).getBytes(StandardCharsets.UTF_8);
    Saved saved = new BackupDestination(place).save(new ByteArrayInputStream(bytes), kind, time);
    Files.setLastModifiedTime(saved.file(), FileTime.from(time));
    return saved;
  }

  private List<String> contents() throws IOException {
    List<String> contents = new ArrayList<>();
    for (String name : folder.toFile().list()) {
      contents.add(Files.readString(folder.resolve(name)).replace(HEAD, ""));
    }
    return contents;
  }
}
