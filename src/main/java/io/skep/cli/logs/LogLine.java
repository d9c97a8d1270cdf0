package io.skep.cli.logs;

import java.time.Instant;

/** A line of a container's log, timed by its node's clock; a slot is a replica like web.1. */
record LogLine(Instant time, String slot, boolean isStderr, String text) {}
