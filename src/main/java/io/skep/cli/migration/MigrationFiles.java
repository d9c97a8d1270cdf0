package io.skep.cli.migration;

import io.skep.cli.client.CommandFailed;
import io.skep.external.files.AtomicFile;
import io.skep.external.files.Directories;
import io.skep.migration.Stage;
import io.skep.model.json.PlainJson;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;

/**
 * The files of a migration from Docker Swarm, in the Skep daemon's data directory; the "record" is
 * this host's progress. The daemon deletes the subdirectory {@code migration} at the end. The saved
 * swarm's key is stored outside it, because jobs may still be imported from that file.
 */
record MigrationFiles(Path dataDir) {
  static final MigrationFiles DEFAULT = new MigrationFiles(Path.of("/var/lib/skep"));

  Path keyFile() {
    return dataDir.resolve("migration.key");
  }

  /** Returns the file for services that {@code skep migrate back} could not start yet. */
  Path postponedFile() throws IOException {
    createPrivate(directory());
    return directory().resolve("rest.age");
  }

  Path dockerSwarmBackupDir() {
    return directory().resolve("docker-swarm");
  }

  boolean hasSkepSwarm() {
    return Files.exists(dataDir.resolve("swarm/state.json"));
  }

  private Path directory() {
    return dataDir.resolve("migration");
  }

  private Path recordFile() {
    return directory().resolve("host.json");
  }

  /** Locks out other migration commands until the channel is closed. */
  FileChannel lock() throws IOException {
    createPrivate(dataDir);
    FileChannel file =
        FileChannel.open(
            dataDir.resolve("migration.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    if (file.tryLock() == null) {
      file.close();
      throw new CommandFailed("another 'skep migrate' runs on this host; end it first");
    }
    return file;
  }

  /** Returns the record of a migration that is planned or under way. */
  Optional<HostRecord> read() throws IOException {
    return readStored().filter(host -> host.stage() != Stage.RETURNED);
  }

  /** Returns the record if {@code skep migrate back} left services waiting for their hosts. */
  Optional<HostRecord> readReturned() throws IOException {
    return readStored().filter(host -> host.stage() == Stage.RETURNED);
  }

  private Optional<HostRecord> readStored() throws IOException {
    return Files.exists(recordFile())
        ? Optional.of(PlainJson.MAPPER.readValue(recordFile().toFile(), HostRecord.class))
        : Optional.empty();
  }

  HostRecord write(HostRecord host) throws IOException {
    createPrivate(directory());
    AtomicFile.replace(recordFile(), PlainJson.MAPPER.writeValueAsBytes(host), AtomicFile.PRIVATE);
    return host;
  }

  /** Deletes the record first, so that no command can resume from half-deleted state. */
  void delete() throws IOException {
    Files.deleteIfExists(recordFile());
    Directories.delete(directory());
  }

  private static void createPrivate(Path directory) throws IOException {
    Files.createDirectories(
        directory,
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
  }
}
