package io.skep.audit.proof;

/**
 * Where an export begins whose earlier events are in an archive.
 *
 * @param tree the tree over those events; it must not be changed
 * @param piece the name of the archive's file that ends with them; empty if there are none
 */
public record ExportStart(CompactRange tree, String piece) {
  /** The start of an export with all events. */
  public static final ExportStart FIRST_EVENT = new ExportStart(CompactRange.empty(), "");

  /** Returns the index of the last event before the export. */
  public long after() {
    return tree.size();
  }
}
