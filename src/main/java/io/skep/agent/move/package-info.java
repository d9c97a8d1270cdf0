/**
 * A node's part in moving local volumes to another node: surveying them, sending and staging their
 * files, and giving the copies their names. Every step can be repeated after a crash, and none
 * deletes anything but a staged copy.
 */
@NullMarked
package io.skep.agent.move;

import org.jspecify.annotations.NullMarked;
