package io.skep.entity.request;

import io.skep.model.Sealed;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The state of a request with an idempotency key. The {@code digest} of the whole request is
 * encrypted, as the request may contain a secret. The {@code answer} is null until it is known.
 */
public record Request(Sealed digest, Instant begunAt, @Nullable Answer answer)
    implements RequestState {}
