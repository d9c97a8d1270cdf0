package io.skep.access;

/** Who may call an HTTP route. */
public enum Access {
  /** Anyone, with or without a certificate; for machines that want to join, and for metrics. */
  ANYONE,
  /** Any node of the swarm, authenticated by its certificate. */
  MEMBER,
  /** Managers only. Both the certificate and the swarm's current state must have that role. */
  MANAGER,
  /** Clients of the Docker API: users of the unix socket, and processes of this host. */
  CLIENT
}
