/**
 * Requests with an idempotency key, which are executed once and then always get the same response,
 * and the records of requests that nodes have served.
 */
@NullMarked
package io.skep.entity.request;

import org.jspecify.annotations.NullMarked;
