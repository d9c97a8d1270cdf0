/**
 * What follows from the findings of nodes about local volumes, and the plans that repair a loss.
 */
@NullMarked
package io.skep.orchestrator.data;

import org.jspecify.annotations.NullMarked;
