/**
 * The rules for the tasks of {@code skep run}: what they get, where they run, and when they end.
 */
@NullMarked
package io.skep.orchestrator.oneoff;

import org.jspecify.annotations.NullMarked;
