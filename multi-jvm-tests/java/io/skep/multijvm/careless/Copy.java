package io.skep.multijvm.careless;

/**
 * A volume that holds the files of a database.
 *
 * @param onDataDisk false if the volume was made while the host ran without its data disk
 * @param database the system identifier that {@code initdb} chose, which a move preserves
 */
record Copy(Host host, boolean onDataDisk, String volume, long database) {

  /** Returns whether the host's engine can mount the volume now. */
  boolean isReachable() {
    return host.isUp() && host.hasDataDisk() == onDataDisk;
  }

  @Override
  public String toString() {
    return "volume " + volume + " on " + host;
  }
}
