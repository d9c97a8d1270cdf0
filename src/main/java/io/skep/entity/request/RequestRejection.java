package io.skep.entity.request;

import io.skep.model.Rejection;

/** Reasons why a command to a request with an idempotency key is refused. */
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

  /** There is no request to which this response belongs. */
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
