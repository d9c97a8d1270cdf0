package io.skep.agent.docker;

import io.skep.agent.engine.EngineException;

/** A version of the Docker Engine API. */
record EngineApiVersion(int major, int minor) implements Comparable<EngineApiVersion> {
  /** The highest version that this client supports; image mounts need 1.48. */
  static final EngineApiVersion HIGHEST = new EngineApiVersion(1, 51);

  /** The first version in which all engines honor a bind mount's {@code CreateMountpoint}. */
  static final EngineApiVersion CREATE_MOUNTPOINT = new EngineApiVersion(1, 44);

  /** The first version with a start interval in health checks. */
  static final EngineApiVersion START_INTERVAL = new EngineApiVersion(1, 44);

  /** The first version that lets a client choose the network of a container's default route. */
  static final EngineApiVersion GATEWAY_PRIORITY = new EngineApiVersion(1, 48);

  static EngineApiVersion negotiate(String engineMax, String engineMin) {
    EngineApiVersion engineVersion = parse(engineMax);
    EngineApiVersion common = engineVersion.compareTo(HIGHEST) < 0 ? engineVersion : HIGHEST;
    return parse(engineMin).compareTo(common) > 0 ? parse(engineMin) : common;
  }

  private static EngineApiVersion parse(String text) {
    String[] parts = text.split("\\.", -1);
    if (parts.length != 2) {
      throw EngineException.refused("engine: API version " + text + " (expected: such as 1.41)");
    }
    return new EngineApiVersion(Integer.parseInt(parts[0]), Integer.parseInt(parts[1]));
  }

  boolean isAtLeast(EngineApiVersion other) {
    return compareTo(other) >= 0;
  }

  @Override
  public int compareTo(EngineApiVersion other) {
    int byMajor = Integer.compare(major, other.major);
    return byMajor == 0 ? Integer.compare(minor, other.minor) : byMajor;
  }

  @Override
  public String toString() {
    return major + "." + minor;
  }
}
