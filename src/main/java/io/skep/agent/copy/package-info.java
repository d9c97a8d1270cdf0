/**
 * Copies a tree of files from one host to another in passes, each of which sends what has changed.
 * {@link io.skep.agent.copy.TreeSender} and {@link io.skep.agent.copy.TreeReceiver} are the two
 * ends.
 *
 * <p>Containers may change the tree during a pass, so every operation is relative to an open
 * directory and follows no symbolic link. File names are strings with one character per byte.
 */
@NullMarked
package io.skep.agent.copy;

import org.jspecify.annotations.NullMarked;
