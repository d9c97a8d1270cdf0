package io.skep.entity.request;

import org.jspecify.annotations.Nullable;

/**
 * The stored HTTP response to a request with an idempotency key. The content type is null without a
 * body. The body is stored unencrypted, because no response to a POST request contains secrets.
 */
public record Answer(int status, @Nullable String contentType, String body) {}
