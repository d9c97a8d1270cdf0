package io.skep.multijvm.stacks;

import org.jspecify.annotations.Nullable;

/**
 * A client's question to a Compose project: an entry of its {@code checks.yaml}.
 *
 * @param about the service that answers
 * @param from the service in each of whose containers the client runs; {@link #HOST} for the
 *     project's directory on the host, and null for outside
 * @param run the client's shell script, which may be repeated
 * @param right its output, with single spaces for all white space; null if only Compose tells
 * @param anonymous whether it writes to a volume without a name, which need not outlast "down"
 */
record ProjectCheck(
    String name,
    String about,
    @Nullable String from,
    String run,
    @Nullable String right,
    boolean anonymous) {
  static final String HOST = "host";
}
