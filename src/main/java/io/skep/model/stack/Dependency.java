package io.skep.model.stack;

/**
 * An entry of {@code depends_on}: what a service of a stack waits for before it is deployed.
 *
 * @param service the full name of another service of the stack
 * @param restart whether the dependent service's tasks are replaced whenever that service's are
 */
public record Dependency(String service, Condition condition, boolean restart) {
  public enum Condition {
    /** One of its containers has started. */
    STARTED,
    /** All its tasks run and are healthy. */
    HEALTHY,
    /** The service is a job and has completed. */
    COMPLETED
  }
}
