package io.skep.agent.engine;

/**
 * How an engine restricts containers' access to host files: by user namespaces and SELinux.
 *
 * @param selinux whether a container can read only files that have its SELinux label
 */
public record Confinement(IdMap users, IdMap groups, boolean selinux) {
  /** An engine with default settings: no ID remapping and no SELinux. */
  public static final Confinement NONE = new Confinement(IdMap.IDENTITY, IdMap.IDENTITY, false);
}
