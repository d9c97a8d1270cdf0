/**
 * Long-running work that the leader directs on nodes: moving volumes, sending images, taking over
 * Compose containers, and pre-pulling images. {@link io.skep.leader.nodework.NodeWorkDriver} runs
 * all of it. Threads and time come only from {@link io.skep.leader.nodework.Workers}, so that the
 * simulation tests can run this code.
 */
@NullMarked
package io.skep.leader.nodework;

import org.jspecify.annotations.NullMarked;
