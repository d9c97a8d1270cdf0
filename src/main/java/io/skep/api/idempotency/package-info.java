/** Answers a repeated request without executing it again. */
@NullMarked
package io.skep.api.idempotency;

import org.jspecify.annotations.NullMarked;
