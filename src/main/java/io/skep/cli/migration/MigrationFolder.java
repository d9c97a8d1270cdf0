package io.skep.cli.migration;

import io.skep.cli.client.CommandFailed;
import io.skep.files.AtomicFile;
import io.skep.files.Directories;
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
 * The files of a migration from Docker Swarm, in the daemon's data directory. The daemon deletes
 * the subdirectory {@code migration} at the end. The key of the saved swarm is stored outside it,
 * because jobs may still be imported from that file.
 */
record MigrationFolder(Path data) {
  static final MigrationFolder DEFAULT = new MigrationFolder(Path.of("/var/lib/skep"));

  Path key() {
    return data.resolve("migration.key");
  }

  /** Returns the file for services that {@code skep migrate back} could not start yet. */
  Path rest() throws IOException {
    create(folder());
    return folder().resolve("rest.age");
  }

  /** Returns the location of the backup of the engine's swarm directory. */
  Path dockerSwarm() {
    return folder().resolve("docker-swarm");
  }

  /** Whether the daemon has stored that it is in a swarm. */
  boolean hasSkepSwarm() {
    return Files.exists(data.resolve("swarm/state.json"));
  }

  private Path folder() {
    return data.resolve("migration");
  }

  private Path recordFile() {
    return folder().resolve("host.json");
  }

  /** Locks out other migration commands until the channel is closed. */
  FileChannel lock() throws IOException {
    create(data);
    FileChannel file =
        FileChannel.open(
            data.resolve("migration.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    if (file.tryLock() == null) {
      file.close();
      throw new CommandFailed("another 'skep migrate' runs on this host; end it first");
    }
    return file;
  }

  /** Returns the record of a migration that is planned or under way. */
  Optional<HostRecord> read() throws IOException {
    return stored().filter(host -> host.stage() != Stage.RETURNED);
  }

  /** Returns the record if {@code skep migrate back} left services waiting for their hosts. */
  Optional<HostRecord> returned() throws IOException {
    return stored().filter(host -> host.stage() == Stage.RETURNED);
  }

  private Optional<HostRecord> stored() throws IOException {
    return Files.exists(recordFile())
        ? Optional.of(PlainJson.MAPPER.readValue(recordFile().toFile(), HostRecord.class))
        : Optional.empty();
  }

  HostRecord write(HostRecord host) throws IOException {
    create(folder());
    AtomicFile.replace(recordFile(), PlainJson.MAPPER.writeValueAsBytes(host), AtomicFile.PRIVATE);
    return host;
  }

  /** Deletes the record first, so that no command can resume from half-deleted state. */
  void delete() throws IOException {
    Files.deleteIfExists(recordFile());
    Directories.delete(folder());
  }

  private static void create(Path directory) throws IOException {
    Files.createDirectories(
        directory,
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
  }
}
