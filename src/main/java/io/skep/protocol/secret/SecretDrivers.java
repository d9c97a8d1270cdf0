package io.skep.protocol.secret;

import io.skep.protocol.secret.SecretAnswer.Failure;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Calls the secret driver plugins on this manager's host, asynchronously and with timeouts. */
public interface SecretDrivers {
  /** For a manager without a Docker Engine, which has no plugins. */
  SecretDrivers NONE =
      new SecretDrivers() {
        @Override
        public CompletableFuture<Optional<Failure>> checkEnabled(String driver) {
          return CompletableFuture.completedFuture(Optional.of(Failure.MISSING));
        }

        @Override
        public CompletableFuture<SecretAnswer> getSecret(String driver, SecretRequest request) {
          return CompletableFuture.completedFuture(Failure.MISSING);
        }
      };

  /** Checks that a driver is installed and enabled, without calling it; empty if it is. */
  CompletableFuture<Optional<Failure>> checkEnabled(String driver);

  /** Requests a secret's value from a driver. Cancelling the future aborts the call. */
  CompletableFuture<SecretAnswer> getSecret(String driver, SecretRequest request);
}
