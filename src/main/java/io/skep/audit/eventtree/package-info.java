/**
 * Builds the tree over the log of this manager, keeps it on disk, and exports it with the events.
 */
@NullMarked
package io.skep.audit.eventtree;

import org.jspecify.annotations.NullMarked;
