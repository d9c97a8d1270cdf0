package io.skep.cli.logs;

import java.time.Instant;

/** A line of a container's log, timed by its node's clock. A slot name is like {@code web.1}. */
record LogLine(Instant time, String slot, boolean isStderr, String text) {}
