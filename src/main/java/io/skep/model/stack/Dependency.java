package io.skep.model.stack;

/**
 * What a service of a stack waits for before it changes: an entry of {@code depends_on}.
 *
 * @param service the full name of another service of the stack
 * @param restart whether the tasks of the waiting service are replaced when those of the other are
 */
public record Dependency(String service, Condition condition, boolean restart) {
  /** How far the other service must be. */
  public enum Condition {
    /** One of its containers has started. */
    STARTED,
    /** All its tasks run and are healthy. */
    HEALTHY,
    /** It is a job, and has completed. */
    COMPLETED
  }
}
