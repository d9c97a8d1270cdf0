package io.skep.audit.proof;

import org.jspecify.annotations.Nullable;

/**
 * The point at which a log export starts, if the events before it are in the archive.
 *
 * @param tree the Merkle tree over the archived events; must not be modified
 * @param previousFile the name of the last archive file before the export; empty if there is none
 * @param signer the key that signed that file; null if a release before 0.5.0 wrote either file
 */
public record ExportStart(CompactRange tree, String previousFile, @Nullable VerifierKey signer) {
  /** The start of an export that has all events, because none are archived. */
  public static final ExportStart FIRST_EVENT = new ExportStart(CompactRange.empty(), "", null);

  /** Returns the index of the last event before the export. */
  public long archivedIndex() {
    return tree.size();
  }
}
