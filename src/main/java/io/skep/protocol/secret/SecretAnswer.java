package io.skep.protocol.secret;

import io.skep.model.spec.fault.SpecFault;
import io.skep.model.spec.fault.SpecFaults;

/** What came of a call to a secret driver. */
public sealed interface SecretAnswer {
  /** The secret's content for one task. It must reach no log and no disk. */
  record Value(String base64) implements SecretAnswer {
    /** Omits the content. */
    @Override
    public String toString() {
      return "<value of a secret>";
    }
  }

  /**
   * There is no value.
   *
   * @param words continue a sentence about the driver, as in {@code is disabled}. They are stored
   *     in the log, so they never quote a value
   */
  record Failure(String words) implements SecretAnswer {
    /** There is no plugin of that name. */
    public static final Failure MISSING = new Failure("is not installed on the leader");

    /** The plugin is installed, but does not run. */
    public static final Failure DISABLED = new Failure("is disabled on the leader");

    /** Returns why no secret can be created with this driver, in Swarm's words if it has any. */
    public SpecFault refusal(String driver) {
      String quoted = "plugin " + SpecFaults.quoted(driver);
      return SpecFault.unknown(
          equals(DISABLED)
              ? "plugin " + driver + " found but disabled"
              : quoted + " " + (equals(MISSING) ? "not found" : words));
    }
  }
}
