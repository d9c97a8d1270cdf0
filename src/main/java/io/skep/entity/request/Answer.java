package io.skep.entity.request;

import org.jspecify.annotations.Nullable;

/**
 * The stored response to a request with an idempotency key.
 *
 * @param status the HTTP status
 * @param contentType null if there is no body
 * @param body UTF-8; stored unencrypted, because no response to a POST request contains secrets
 */
public record Answer(int status, @Nullable String contentType, String body) {}
