/**
 * A node's part in moving local volumes to another node: inspecting them, sending and staging their
 * files, and turning the staged copies into the real volumes. Every step can be repeated after a
 * crash, and none deletes anything but a staged copy.
 */
@NullMarked
package io.skep.agent.move;

import org.jspecify.annotations.NullMarked;
