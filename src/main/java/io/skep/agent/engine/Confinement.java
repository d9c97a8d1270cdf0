package io.skep.agent.engine;

/**
 * How an engine keeps containers from the files of the host.
 *
 * @param selinux whether a container can read only files with its own label
 */
public record Confinement(IdMap users, IdMap groups, boolean selinux) {
  /** That of an engine with its default settings. */
  public static final Confinement NONE = new Confinement(IdMap.SAME, IdMap.SAME, false);
}
