package io.skep.entity.request;

import io.skep.model.Sealed;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The state of a request with an idempotency key.
 *
 * @param digest a digest of the whole request; encrypted because the request may contain a secret
 * @param answer the response; null until it is known
 */
public record Request(Sealed digest, Instant begunAt, @Nullable Answer answer)
    implements RequestState {}
