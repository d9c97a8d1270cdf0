package io.skep.agent.engine;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A managed plugin that is installed on the engine.
 *
 * @param name with its tag, as in {@code vault:latest}
 * @param types what it offers, as in {@code docker.secretprovider/1.0}
 * @param socketName the name of the socket that it listens on
 * @param propagatedMount the folder in the plugin whose mounts the host sees; null if it has none
 */
public record EnginePlugin(
    String id,
    String name,
    boolean enabled,
    List<String> types,
    String socketName,
    @Nullable String propagatedMount) {
  private static final String SOCKETS = "/run/docker/plugins";

  /** Copies the list. */
  public EnginePlugin {
    types = List.copyOf(types);
  }

  /** Where it listens on the engine's host, while it is enabled. */
  public Path socket() {
    return Path.of(SOCKETS, id, socketName);
  }

  /** Whether a user means this plugin by that name; a name without a tag has the tag latest. */
  public boolean isNamed(String other) {
    return tagged(name).equals(tagged(other));
  }

  /** A colon before the last slash belongs to the port of a registry. */
  private static String tagged(String name) {
    return name.lastIndexOf(':') > name.lastIndexOf('/') ? name : name + ":latest";
  }
}
