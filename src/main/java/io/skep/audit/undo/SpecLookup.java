package io.skep.audit.undo;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.skep.entity.payload.SealedPayload;
import io.skep.model.ConfigId;
import io.skep.model.EntityKind;
import io.skep.model.Immutable;
import io.skep.model.NetworkId;
import io.skep.model.NodeId;
import io.skep.model.SecretId;
import io.skep.model.ServiceId;
import io.skep.model.json.SpecJson;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.PayloadSpec;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.node.NodeSpec;
import io.skep.model.spec.swarm.SwarmSpec;
import io.skep.state.ObjectName;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Looks up the specs of objects of any kind in a snapshot of the swarm's state (a view). */
record SpecLookup(SwarmView view) {
  /** The spec of an object, and the version that an update must name. */
  record VersionedSpec(Record spec, long version) {}

  Optional<VersionedSpec> find(EntityKind kind, String id) {
    return switch (kind) {
      case SWARM -> versioned(view.cluster(), cluster -> cluster.spec());
      case NODE -> versioned(view.nodes().get(new NodeId(id)), node -> node.spec());
      case SERVICE -> versioned(view.services().get(new ServiceId(id)), service -> service.spec());
      // SealedPayload: a secret or config, with its encrypted content.
      case SECRET -> versioned(view.shared().secrets().get(new SecretId(id)), SealedPayload::spec);
      case CONFIG -> versioned(view.shared().configs().get(new ConfigId(id)), SealedPayload::spec);
      case NETWORK ->
          versioned(view.shared().networks().get(new NetworkId(id)), network -> network.spec());
      case TASK,
          VOLUME,
          SUBSCRIPTION,
          DEPLOYMENT,
          MOVE,
          DATA,
          REQUEST,
          REFUSAL,
          ACCESS,
          EXEC,
          HISTORY,
          TERM ->
          Optional.empty(); // kinds whose specs, if any, are not looked up
    };
  }

  private static <T> Optional<VersionedSpec> versioned(
      @Nullable Versioned<T> entry, Function<T, Record> specOf) {
    return Optional.ofNullable(entry)
        .map(each -> new VersionedSpec(specOf.apply(each.value()), each.index()));
  }

  @Nullable Record spec(EntityKind kind, String id) {
    return find(kind, id).map(VersionedSpec::spec).orElse(null);
  }

  Optional<String> idByName(EntityKind kind, String name) {
    return kind == EntityKind.SERVICE
        ? view.serviceNamed(name).map(ServiceId::value)
        : Optional.ofNullable(view.shared().names().get(new ObjectName(kind, name)));
  }

  static Optional<String> name(@Nullable Record spec) {
    return Optional.ofNullable(
            switch (spec) {
              case ServiceSpec service -> service.name();
              case NetworkSpec network -> network.name();
              case PayloadSpec payload -> payload.name();
              case NodeSpec node -> node.name();
              case SwarmSpec swarm -> swarm.name();
              case null, default -> null;
            })
        .filter(name -> !name.isEmpty());
  }

  /** Whether both specs are equal in the API's JSON, where an empty list counts as missing. */
  static boolean same(@Nullable Record one, @Nullable Record other) {
    return tree(one).equals(tree(other));
  }

  /** Returns the labels of a service, network, secret or config. */
  static Map<String, String> labels(Record spec) {
    return Immutable.sortedOrEmpty(
        switch (spec) {
          case ServiceSpec service -> service.labels();
          case NetworkSpec network -> network.labels();
          case PayloadSpec payload -> payload.labels();
          default -> null;
        });
  }

  private static JsonNode tree(@Nullable Record spec) {
    return spec == null ? MissingNode.getInstance() : SpecJson.tree(spec);
  }
}
