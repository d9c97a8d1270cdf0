/** The rules for one-off tasks ({@code skep run}): their spec, their node, and when they end. */
@NullMarked
package io.skep.orchestrator.oneoff;

import org.jspecify.annotations.NullMarked;
