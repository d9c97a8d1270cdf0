package io.skep.api.access;

import io.skep.api.gate.ActiveSwarm;
import io.skep.api.http.ApiException;
import io.skep.entity.access.AccessEvent.AccessEnabled;

/** Decrypts the private key of the CA that signs the API's server and client certificates. */
final class ClientCaKey {
  private ClientCaKey() {}

  /** Throws {@link ApiException} 409 if the key was encrypted by another swarm. */
  static String decrypt(ActiveSwarm swarm, AccessEnabled caEvent) {
    try {
      return swarm.secretBox().decrypt(caEvent.key());
    } catch (IllegalStateException encryptedByAnother) {
      throw new ApiException(
          409,
          "this swarm lacks the key of its client CA, as it was restored from an export: run"
              + " 'skep access rotate-ca' as root on a manager");
    }
  }
}
