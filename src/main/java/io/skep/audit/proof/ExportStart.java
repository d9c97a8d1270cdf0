package io.skep.audit.proof;

import org.jspecify.annotations.Nullable;

/**
 * Where an export begins whose earlier events are in an archive.
 *
 * @param tree the tree over those events; it must not be changed
 * @param piece the name of the archive's file that ends with them; empty if there are none
 * @param signer the key that has signed that file; null if a release before 0.5.0 took part
 */
public record ExportStart(CompactRange tree, String piece, @Nullable VerifierKey signer) {
  /** The start of an export with all events. */
  public static final ExportStart FIRST_EVENT = new ExportStart(CompactRange.empty(), "", null);

  /** Returns the index of the last event before the export. */
  public long after() {
    return tree.size();
  }
}
