package io.skep.command.admission;

import io.skep.model.EntityKind;
import io.skep.model.spec.PortConfig;

/** Names and modes of the locks that keep commands apart. Only equal modes can share a lock. */
final class LockNames {
  /** Guards the existence and identity of the ingress network. */
  static final String INGRESS = "the ingress network";

  static final String SUBNETS = "the subnets of networks";

  /** Guards the published ports that the swarm assigns automatically. */
  static final String AUTO_ASSIGNED_PORTS = "the ports that the swarm picks";

  static final String MANAGERS = "the number of managers";

  /** The mode for a command whose spec refers to the object. */
  static final String USED = "used";

  /** The mode for a command that removes the object. */
  static final String REMOVED = "removed";

  private LockNames() {}

  static String name(EntityKind kind, String name) {
    return "the " + kind + " name " + name;
  }

  static String port(PortConfig port) {
    return "port " + port.publishedPort() + "/" + port.protocol();
  }

  static String object(EntityKind kind, String id) {
    return kind + " " + id;
  }
}
