/** Builds, stores and exports the Merkle tree over this manager's event log. */
@NullMarked
package io.skep.audit.eventtree;

import org.jspecify.annotations.NullMarked;
