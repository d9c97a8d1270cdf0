/** Routes that read the event log: events, causes, diffs, statistics and Merkle proofs. */
@NullMarked
package io.skep.api.audit;

import org.jspecify.annotations.NullMarked;
