package io.skep.multijvm.stacks;

import org.jspecify.annotations.Nullable;

/**
 * A client's question and its right answer: an entry of {@code checks.yaml}.
 *
 * @param about the service that answers; not asked while it may run nowhere
 * @param from the service in each of whose containers the client runs; null for outside
 * @param run the client's shell script, which may be repeated
 * @param right its output, with single spaces for all white space
 * @param balanced whether it uses a virtual IP or the routing mesh
 * @param local whether only what was written on the service's present host is expected
 */
record Check(
    String name,
    String about,
    @Nullable String from,
    String run,
    String right,
    boolean balanced,
    boolean local) {}
