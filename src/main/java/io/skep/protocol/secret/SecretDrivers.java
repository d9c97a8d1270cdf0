package io.skep.protocol.secret;

import io.skep.protocol.secret.SecretAnswer.Failure;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The secret drivers on this manager's host. No method blocks, and each ends in a limited time. */
public interface SecretDrivers {
  /** For a manager without an engine. */
  SecretDrivers NONE =
      new SecretDrivers() {
        @Override
        public CompletableFuture<Optional<Failure>> lookUp(String driver) {
          return CompletableFuture.completedFuture(Optional.of(Failure.MISSING));
        }

        @Override
        public CompletableFuture<SecretAnswer> ask(String driver, SecretRequest request) {
          return CompletableFuture.completedFuture(Failure.MISSING);
        }
      };

  /** Finds a driver without calling it; empty if it is there and enabled. */
  CompletableFuture<Optional<Failure>> lookUp(String driver);

  /** Asks a driver for a value. Cancelling the answer ends the call. */
  CompletableFuture<SecretAnswer> ask(String driver, SecretRequest request);
}
