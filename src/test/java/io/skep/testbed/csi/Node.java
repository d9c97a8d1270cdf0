package io.skep.testbed.csi;

import java.util.Map;

/** What the storage knows of one host. */
final class Node {

  private static final String PREFIX = "machine-";

  final String host;
  Mounter mounter = new Mounter() {};
  Map<String, String> topology = Map.of();
  long maxVolumes;
  boolean dead;

  Node(String host) {
    this.host = host;
  }

  /** The id differs from the host's name, so that a caller cannot take one for the other. */
  static String idOf(String host) {
    return PREFIX + host;
  }

  static String hostOf(String id) {
    return id.startsWith(PREFIX) ? id.substring(PREFIX.length()) : id;
  }
}
