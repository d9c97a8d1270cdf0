/** Exports events and their causal chains as OpenTelemetry traces. */
@NullMarked
package io.skep.audit.tracing;

import org.jspecify.annotations.NullMarked;
