package io.skep.access;

import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.PayloadSpec;
import java.util.Map;

/** Has an object for any name, which is also its label {@code team} and a network's driver. */
final class NamedObjects implements References {
  @Override
  public NetworkSpec network(String target) {
    return new NetworkSpec(
        target,
        Map.of("team", target),
        target,
        null,
        false,
        false,
        false,
        false,
        null,
        null,
        null,
        false,
        null);
  }

  @Override
  public PayloadSpec secret(String id) {
    return new PayloadSpec(id, Map.of("team", id), null, null);
  }

  @Override
  public PayloadSpec config(String id) {
    return secret(id);
  }
}
