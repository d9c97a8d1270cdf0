package io.skep.model;

/** Rejections common to all kinds of objects, with Swarm's messages. */
public sealed interface ObjectRejection extends Rejection {
  /** The object does not exist, or was removed. */
  record NotFound(EntityKind kind, String id) implements ObjectRejection {
    @Override
    public Code code() {
      return Code.NOT_FOUND;
    }

    @Override
    public String message() {
      return kind + " " + id + " not found";
    }
  }

  /** The name of a secret, config or network is already in use. */
  record NameTaken(EntityKind kind, String name) implements ObjectRejection {
    @Override
    public Code code() {
      return Code.ALREADY_EXISTS;
    }

    @Override
    public String message() {
      return kind + " " + name + " already exists";
    }
  }

  /** The spec has changed since the client read it. */
  record OutOfSequence() implements ObjectRejection {
    @Override
    public Code code() {
      return Code.UNKNOWN;
    }

    @Override
    public String message() {
      return "update out of sequence";
    }
  }
}
