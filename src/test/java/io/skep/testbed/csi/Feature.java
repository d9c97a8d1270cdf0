package io.skep.testbed.csi;

/** What a driver may or may not offer. A call that needs a missing feature is a violation. */
public enum Feature {
  /** Creates and deletes volumes. Without it, any id names a volume. */
  CONTROLLER,
  /** Attaches a volume to a node before it is mounted there; needs {@link #CONTROLLER}. */
  ATTACH,
  /** Takes the read-only flag when attaching. Like most real drivers, this one starts without. */
  ATTACH_READ_ONLY,
  /** Mounts at a staging path first. */
  STAGE,
  /** Announces that volumes may be out of reach of some nodes. */
  TOPOLOGY
}
