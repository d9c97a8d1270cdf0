package io.skep.agent.engine;

/** How the Docker Engine restricts access to host files: by user namespaces and SELinux. */
public record Confinement(IdMap users, IdMap groups, boolean selinux) {
  /** An engine with default settings: no ID remapping and no SELinux. */
  public static final Confinement NONE = new Confinement(IdMap.IDENTITY, IdMap.IDENTITY, false);
}
