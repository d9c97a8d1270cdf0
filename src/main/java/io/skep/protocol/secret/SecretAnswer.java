package io.skep.protocol.secret;

import io.skep.model.spec.fault.SpecFault;
import io.skep.model.spec.fault.SpecFaults;

/** The result of a call to a secret driver, a Docker plugin that supplies the values of secrets. */
public sealed interface SecretAnswer {
  /** The secret's value for one task. It must never be logged or written to disk. */
  record Value(String base64) implements SecretAnswer {
    @Override
    public String toString() {
      return "<value of a secret>";
    }
  }

  /**
   * The driver returned no value. The reason completes a sentence about the driver, such as {@code
   * is disabled}; it is stored in the event log, so it must never quote a secret.
   */
  record Failure(String reason) implements SecretAnswer {
    public static final Failure MISSING = new Failure("is not installed on the leader");
    public static final Failure DISABLED = new Failure("is disabled on the leader");

    /** Returns the error for creating a secret with this driver, worded as in Docker Swarm. */
    public SpecFault toSpecFault(String driver) {
      String quoted = "plugin " + SpecFaults.quoted(driver);
      return SpecFault.withoutGrpcCode(
          equals(DISABLED)
              ? "plugin " + driver + " found but disabled"
              : quoted + " " + (equals(MISSING) ? "not found" : reason));
    }
  }
}
