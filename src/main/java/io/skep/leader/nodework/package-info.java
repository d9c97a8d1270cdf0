/**
 * The leader's work on nodes: moving volumes, sending images, taking over containers, and pulling
 * images ahead. {@link io.skep.leader.nodework.NodeWorkDriver} drives all of it. Threads and time
 * come only from {@link io.skep.leader.nodework.Workers}, so that the simulation runs this code.
 */
@NullMarked
package io.skep.leader.nodework;

import org.jspecify.annotations.NullMarked;
