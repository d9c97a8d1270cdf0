package io.skep.agent.volume;

import com.typesafe.config.Config;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The settings of {@code skep.volumes}: the sockets of CSI drivers that are not Docker Engine
 * plugins, by driver name, and the directory in which those drivers mount their volumes.
 */
public record VolumeSettings(Map<String, Path> drivers, Path folder) {
  private static final Pattern ENTRY =
      Pattern.compile("([a-zA-Z0-9][a-zA-Z0-9_.-]*)=(?:unix://)?(/[^\\x00]+)");

  public static VolumeSettings of(Config config) {
    Map<String, Path> drivers = new TreeMap<>();
    for (String entry : config.getStringList("skep.volumes.drivers")) {
      var parts = ENTRY.matcher(entry);
      if (!parts.matches() || drivers.put(parts.group(1), Path.of(parts.group(2))) != null) {
        throw new IllegalArgumentException(
            "skep.volumes.drivers: " + entry + " (expected: NAME=/PATH/OF/SOCKET, each name once)");
      }
    }
    String folder = config.getString("skep.volumes.folder");
    if (!folder.startsWith("/")) {
      throw new IllegalArgumentException(
          "skep.volumes.folder: " + folder + " (expected: an absolute path)");
    }
    return new VolumeSettings(drivers, Path.of(folder));
  }
}
