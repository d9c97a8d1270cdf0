package io.skep.api.secret;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.api.http.ApiException;
import io.skep.api.resource.ObjectLookup;
import io.skep.api.resource.ObjectLookup.Found;
import io.skep.command.Commands;
import io.skep.entity.CommandResult;
import io.skep.entity.payload.PayloadCommand;
import io.skep.entity.payload.SealedPayload;
import io.skep.model.EntityKind;
import io.skep.model.Meta;
import io.skep.model.spec.PayloadSpec;
import io.skep.model.spec.fault.SpecFault;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** The differences between secrets and configs, which share routes; {@code K} is the ID type. */
public interface PayloadKind<K extends Comparable<K>> {
  EntityKind entityKind();

  /** Whether the API returns the payload, that is, the content. */
  boolean showsPayload();

  /** The name of the spec's type in Docker's Go code, which appears in error messages. */
  String goTypeName();

  Set<String> supportedFilters();

  /** Returns the part of a client's spec that is stored. */
  PayloadSpec storedSpec(PayloadSpec sent);

  K id(String text);

  Map<K, Versioned<SealedPayload>> all(SwarmView view);

  /** The first error in the spec of a new object with a payload of this size in bytes. */
  Optional<SpecFault> validate(PayloadSpec spec, int size);

  CompletionStage<CommandResult> execute(
      Commands commands, K id, PayloadCommand command, Meta meta);

  /** Parses the spec in a request body; throws {@link ApiException} 400 if it is malformed. */
  default PayloadSpec parseSpec(JsonNode body) {
    return storedSpec(PayloadRequest.read(body, this).spec());
  }

  /** Finds an object; throws {@link ApiException} if there is not exactly one. */
  default Found<K, SealedPayload> find(SwarmView view, String nameOrId) {
    return ObjectLookup.byId(all(view), this::id, nameOrId)
        .or(
            () ->
                view.shared()
                    .named(entityKind(), nameOrId)
                    .flatMap(id -> ObjectLookup.byId(all(view), this::id, id))
                    .filter(found -> found.value().name().equals(nameOrId)))
        .orElseGet(
            () ->
                ObjectLookup.find(
                    entityKind(),
                    nameOrId,
                    all(view),
                    Object::toString,
                    (id, object) -> object.name().equals(nameOrId)));
  }
}
