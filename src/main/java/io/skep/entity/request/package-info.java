/**
 * Requests with an idempotency key, which are executed once and then always get the same response,
 * and the audit records of requests that nodes have served locally.
 */
@NullMarked
package io.skep.entity.request;

import org.jspecify.annotations.NullMarked;
