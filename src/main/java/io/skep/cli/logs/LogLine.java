package io.skep.cli.logs;

import java.time.Instant;

/**
 * A line that a container wrote.
 *
 * @param time by the clock of its node
 * @param slot the name of the task's slot, such as {@code shop_web.1}
 */
record LogLine(Instant time, String slot, boolean isStderr, String text) {}
