/** Sends the chains of causes as OpenTelemetry traces. */
@NullMarked
package io.skep.audit.tracing;

import org.jspecify.annotations.NullMarked;
