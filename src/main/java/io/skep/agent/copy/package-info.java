/**
 * Copies a tree of files from one host to another in passes, each of which sends what has changed.
 * {@link io.skep.agent.copy.TreeSender} and {@link io.skep.agent.copy.TreeReceiver} are the two
 * ends.
 *
 * <p>Containers change the tree meanwhile, so every step goes from an open directory to one name in
 * it, and follows no link. A name is a string with one character for each of its bytes.
 */
@NullMarked
package io.skep.agent.copy;

import org.jspecify.annotations.NullMarked;
