package io.skep.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.agent.engine.Confinement;
import io.skep.agent.engine.IdMap;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds out whether a Docker Engine uses user namespaces or SELinux. */
final class ConfinementReader {
  /** With userns-remap, the data root ends in {@code UID.GID}; the API shows them nowhere else. */
  private static final Pattern REMAPPED_DATA_ROOT = Pattern.compile(".*/(\\d{1,10})\\.(\\d{1,10})");

  private ConfinementReader() {}

  /** Parses a response of {@code /info}. */
  static Confinement read(JsonNode info) {
    List<String> options =
        info.path("SecurityOptions").valueStream().map(JsonNode::asText).toList();
    boolean selinux = options.contains("name=selinux");
    Matcher root = REMAPPED_DATA_ROOT.matcher(info.path("DockerRootDir").asText());
    return options.contains("name=userns") && root.matches()
        ? new Confinement(
            readIdMap(root.group(1), "/etc/subuid"),
            readIdMap(root.group(2), "/etc/subgid"),
            selinux)
        : new Confinement(IdMap.IDENTITY, IdMap.IDENTITY, selinux);
  }

  private static IdMap readIdMap(String rootId, String file) {
    try {
      return IdMap.of(Long.parseLong(rootId), Files.readAllLines(Path.of(file)));
    } catch (IOException missing) {
      return IdMap.of(Long.parseLong(rootId), List.of());
    }
  }
}
