/** Routes that read the log: events, causes, differences, statistics and proofs. */
@NullMarked
package io.skep.api.audit;

import org.jspecify.annotations.NullMarked;
