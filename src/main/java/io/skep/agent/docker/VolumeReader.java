package io.skep.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.model.spec.LocalVolumes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Supplier;

/** Tells from Docker Engine's description of a volume whether its data is local or remote. */
final class VolumeReader {
  private VolumeReader() {}

  /** Whether the volume's data is not on this node's disk, as with a bind of an NFS directory. */
  static boolean isRemote(JsonNode volume, Supplier<String> hostMountTable) {
    Map<String, String> options = Map.of("type", volume.at("/Options/type").asText());
    if (!LocalVolumes.isLocal(volume.path("Driver").asText(), options)) {
      return true;
    }
    // For a bind, checks the file system type of the innermost mount that holds the directory.
    String directory = volume.at("/Options/device").asText() + "/";
    return volume.at("/Options/o").asText().contains("bind")
        && hostMountTable
            .get()
            .lines()
            .map(line -> line.split(" "))
            .filter(mount -> directory.startsWith(mount[1].replace("\\040", " ") + "/"))
            .reduce((outer, later) -> later[1].length() >= outer[1].length() ? later : outer)
            .filter(mount -> LocalVolumes.isSharedFileSystem(mount[2]))
            .isPresent();
  }

  /** Returns this host's mount table. Unlike a stat, this cannot hang on a dead file server. */
  static String mountTable() {
    try {
      return new String(Files.readAllBytes(Path.of("/proc/self/mounts")), StandardCharsets.UTF_8);
    } catch (IOException e) {
      return ""; // The volume then counts as local, which is the safe default.
    }
  }
}
