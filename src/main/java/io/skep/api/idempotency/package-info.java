/** Answers a repeated request without carrying it out again. */
@NullMarked
package io.skep.api.idempotency;

import org.jspecify.annotations.NullMarked;
