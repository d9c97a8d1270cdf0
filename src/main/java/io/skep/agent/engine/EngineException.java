package io.skep.agent.engine;

/** A call to the Docker Engine failed. The message is the engine's own if it gave one. */
public final class EngineException extends RuntimeException {
  public static final String NOT_RUNNING_MESSAGE = "the Docker Engine is not running";

  private final Kind kind;

  private EngineException(Kind kind, String message, Throwable cause) {
    super(message, cause);
    this.kind = kind;
  }

  private EngineException(Kind kind, String message) {
    super(message);
    this.kind = kind;
  }

  public enum Kind {
    /** The engine could not be reached or did not answer in time; a retry may help. */
    UNAVAILABLE,
    /** The container, image or network does not exist. */
    NOT_FOUND,
    /** The name is in use, or the object is in a state that does not allow the call. */
    CONFLICT,
    /** The engine refused the request; a retry does not help. */
    REFUSED
  }

  public static EngineException unavailable(String message, Throwable cause) {
    return new EngineException(Kind.UNAVAILABLE, message, cause);
  }

  public static EngineException unavailable(String message) {
    return new EngineException(Kind.UNAVAILABLE, message);
  }

  public static EngineException notFound(String message) {
    return new EngineException(Kind.NOT_FOUND, message);
  }

  public static EngineException conflict(String message) {
    return new EngineException(Kind.CONFLICT, message);
  }

  public static EngineException refused(String message) {
    return new EngineException(Kind.REFUSED, message);
  }

  public Kind kind() {
    return kind;
  }

  public boolean isTemporary() {
    return kind == Kind.UNAVAILABLE;
  }

  public String message() {
    String message = getMessage();
    return message == null ? kind.toString() : message;
  }
}
