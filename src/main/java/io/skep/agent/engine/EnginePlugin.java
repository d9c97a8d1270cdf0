package io.skep.agent.engine;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A managed plugin that is installed on the Docker Engine.
 *
 * @param name the name with its tag, such as {@code vault:latest}
 * @param types the interfaces that it implements, such as {@code docker.secretprovider/1.0}
 * @param propagatedMount the plugin's directory whose mounts the host sees; null if it has none
 */
public record EnginePlugin(
    String id,
    String name,
    boolean enabled,
    List<String> types,
    String socketName,
    @Nullable String propagatedMount) {
  private static final String SOCKET_DIR = "/run/docker/plugins";

  public EnginePlugin {
    types = List.copyOf(types);
  }

  /** Returns the path of the plugin's socket on the engine's host; it exists only while enabled. */
  public Path socket() {
    return Path.of(SOCKET_DIR, id, socketName);
  }

  /** Whether the name refers to this plugin; a missing tag means {@code latest}. */
  public boolean isNamed(String other) {
    return withTag(name).equals(withTag(other));
  }

  /** Adds {@code :latest} if there is no tag. A colon before the last slash starts a port. */
  private static String withTag(String name) {
    return name.lastIndexOf(':') > name.lastIndexOf('/') ? name : name + ":latest";
  }
}
