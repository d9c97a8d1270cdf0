package io.skep.agent.engine;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Selects a part of a container's output, like the options of {@code docker logs}.
 *
 * @param tail number of lines to return from the end, -1 for all
 * @param tty whether the container has a TTY, so that its output is a single raw stream
 */
public record LogRequest(
    boolean stdout,
    boolean stderr,
    boolean follow,
    @Nullable Instant since,
    @Nullable Instant until,
    long tail,
    boolean details,
    boolean tty) {}
