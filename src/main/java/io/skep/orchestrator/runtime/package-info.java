/** The actors that carry out the plans of the orchestrator and the scheduler. */
@NullMarked
package io.skep.orchestrator.runtime;

import org.jspecify.annotations.NullMarked;
