package io.skep.agent.move;

import io.skep.agent.data.VolumeFiles;
import io.skep.external.files.AtomicFile;
import io.skep.model.data.ExpectedVolume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Turns the anonymous volumes that services have adopted (mount by their generated names) into
 * named ones of the same name, so that {@code docker volume prune} at Docker Engine's own socket
 * skips them. Labels cannot be removed, so the files are parked in a backup volume while the
 * original is re-created. That works only while no container refers to the volume, which is also
 * when a prune could delete it. Blocks.
 */
record AdoptedVolumes(HostVolumes host) {
  private static final String ANONYMOUS_LABEL = "com.docker.volume.anonymous";
  // The kind and the operation ID together identify the backup volume.
  private static final String BACKUP_KIND = "kept";
  private static final String OPERATION_ID = "adopted";

  /** Returns the volumes with generated names, except those claimed by a move to another node. */
  static List<String> anonymousNames(List<ExpectedVolume> expected) {
    return expected.stream()
        .filter(it -> !it.claimed())
        .map(ExpectedVolume::name)
        .filter(name -> name.matches("[0-9a-f]{64}"))
        .toList();
  }

  /** Makes a volume a named one, or finishes that after a crash. Returns whether it is named. */
  boolean convertToNamed(String name) throws IOException {
    Path idFile = host.volumesRoot().resolve(name).resolve(VolumeFiles.MARKER_FILE);
    byte[] id = null; // Skep's ID for the volume, which must survive the re-creation.
    if (host.find(name).filter(it -> it.labels().containsKey(ANONYMOUS_LABEL)).isPresent()
        && host.containersUsing(List.of(name)).getOrDefault(name, List.of()).isEmpty()) {
      id = Files.exists(idFile) ? Files.readAllBytes(idFile) : null;
      host.moveToBackup(name, BACKUP_KIND, OPERATION_ID);
    }
    Optional<String> parked = host.latestBackup(name, BACKUP_KIND, OPERATION_ID);
    if (parked.isPresent() && host.isEmpty(name)) {
      host.restore(parked.get(), name, OPERATION_ID);
      if (id != null) {
        AtomicFile.replace(idFile, id, AtomicFile.PRIVATE);
      }
    }
    return !host.isEmpty(name)
        && host.find(name).filter(it -> !it.labels().containsKey(ANONYMOUS_LABEL)).isPresent();
  }
}
