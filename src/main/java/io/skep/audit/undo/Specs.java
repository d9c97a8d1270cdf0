package io.skep.audit.undo;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.skep.api.json.DockerMapper;
import io.skep.entity.payload.SealedPayload;
import io.skep.model.ConfigId;
import io.skep.model.EntityKind;
import io.skep.model.NetworkId;
import io.skep.model.NodeId;
import io.skep.model.SecretId;
import io.skep.model.ServiceId;
import io.skep.state.ObjectName;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What users have set for the objects of a view, as Docker's JSON. */
record Specs(SwarmView view) {
  /** What a user has set for an object, and the version that an update must name. */
  record Spec(JsonNode json, long version) {}

  /** Returns the spec of an object; empty if the view does not have it, or if it has no spec. */
  Optional<Spec> of(EntityKind kind, String id) {
    return switch (kind) {
      case SWARM -> spec(view.cluster(), cluster -> cluster.spec());
      case NODE -> spec(view.nodes().get(new NodeId(id)), node -> node.spec());
      case SERVICE -> spec(view.services().get(new ServiceId(id)), service -> service.spec());
      case SECRET -> spec(view.shared().secrets().get(new SecretId(id)), SealedPayload::spec);
      case CONFIG -> spec(view.shared().configs().get(new ConfigId(id)), SealedPayload::spec);
      case NETWORK ->
          spec(view.shared().networks().get(new NetworkId(id)), network -> network.spec());
      case TASK, SUBSCRIPTION, REQUEST, REFUSAL, ACCESS, EXEC, HISTORY, TERM -> Optional.empty();
    };
  }

  private static <T> Optional<Spec> spec(@Nullable Versioned<T> entry, Function<T, Object> specOf) {
    return Optional.ofNullable(entry)
        .map(held -> new Spec(DockerMapper.tree(specOf.apply(held.value())), held.index()));
  }

  /** Returns the spec, or {@link MissingNode} if there is none. */
  JsonNode json(EntityKind kind, String id) {
    return of(kind, id).map(Spec::json).orElse(MissingNode.getInstance());
  }

  /** Returns the id of the object of this kind that has this name. */
  Optional<String> idOf(EntityKind kind, String name) {
    return kind == EntityKind.SERVICE
        ? view.serviceNamed(name).map(ServiceId::value)
        : Optional.ofNullable(view.shared().names().get(new ObjectName(kind, name)));
  }
}
