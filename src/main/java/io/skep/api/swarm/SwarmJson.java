package io.skep.api.swarm;

import io.skep.api.json.DockerMapper;
import io.skep.api.json.MetaJson;
import io.skep.entity.cluster.Cluster;
import io.skep.model.Sealed;
import io.skep.model.spec.StrictAddresses;
import io.skep.state.Versioned;
import java.util.List;
import java.util.function.Function;

/** Encodes the swarm object as Docker's API shows it. Join tokens are stored encrypted (sealed). */
public final class SwarmJson {
  private SwarmJson() {}

  /** Encodes the swarm with its join tokens, for {@code GET /swarm}. */
  static byte[] render(Versioned<Cluster> entry, Function<Sealed, String> decrypt) {
    return write(
        entry,
        json -> {
          json.writeObjectFieldStart("JoinTokens");
          json.writeStringField("Worker", decrypt.apply(entry.value().workerToken()));
          json.writeStringField("Manager", decrypt.apply(entry.value().managerToken()));
          json.writeEndObject();
        });
  }

  /** Encodes the swarm without its join tokens, for {@code GET /info}. */
  public static byte[] render(Versioned<Cluster> entry) {
    return write(entry, json -> {});
  }

  private static byte[] write(Versioned<Cluster> entry, DockerMapper.JsonWriter writeTokens) {
    Cluster cluster = entry.value();
    return DockerMapper.write(
        json -> {
          json.writeStartObject();
          MetaJson.write(
              json, cluster.id().value(), entry.index(), cluster.createdAt(), cluster.updatedAt());
          json.writeObjectField("Spec", cluster.spec());
          json.writeObjectField("TLSInfo", cluster.signingTlsInfo());
          json.writeBooleanField("RootRotationInProgress", cluster.rotation() != null);
          List<String> pools = cluster.addressPools();
          json.writeObjectField(
              "DefaultAddrPool",
              pools == null || pools.isEmpty()
                  ? null
                  : pools.stream().map(StrictAddresses::normalizeCidr).toList());
          json.writeNumberField("SubnetSize", cluster.subnetSize());
          json.writeNumberField("DataPathPort", cluster.dataPathPort());
          writeTokens.writeTo(json);
          json.writeEndObject();
        });
  }
}
