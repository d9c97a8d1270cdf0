package io.skep.entity.request;

import io.skep.model.Rejection;

/** Why a command to the entity that tracks an API request by its idempotency key is refused. */
public sealed interface RequestRejection extends Rejection {
  /** A request with the same key has begun and has not expired yet. */
  record KeyTaken() implements RequestRejection {
    @Override
    public Code code() {
      return Code.ALREADY_EXISTS;
    }

    @Override
    public String message() {
      return "a request with this Idempotency-Key is under way";
    }
  }

  /** A response was to be stored for a request that has not begun. */
  record NeverBegan() implements RequestRejection {
    @Override
    public Code code() {
      return Code.NOT_FOUND;
    }

    @Override
    public String message() {
      return "no request with this Idempotency-Key has begun";
    }
  }
}
