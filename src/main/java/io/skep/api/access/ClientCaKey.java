package io.skep.api.access;

import io.skep.api.gate.ActiveSwarm;
import io.skep.api.http.ApiException;
import io.skep.entity.access.AccessEvent.AccessEnabled;

/** The key of the CA for the API's servers and clients. */
final class ClientCaKey {
  private ClientCaKey() {}

  /** Decrypts it; throws {@link ApiException} 409 if this swarm cannot. */
  static String of(ActiveSwarm swarm, AccessEnabled ca) {
    try {
      return swarm.secrets().open(ca.key());
    } catch (IllegalStateException sealedByAnother) {
      throw new ApiException(
          409,
          "this swarm lacks the key of its client CA, as it was restored from an export: run"
              + " 'skep access rotate-ca' as root on a manager");
    }
  }
}
