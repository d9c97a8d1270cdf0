package io.skep.api.secret;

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

/**
 * The differences between secrets and configs.
 *
 * @param <K> ids
 */
interface PayloadKind<K extends Comparable<K>> {
  /** Secret or config. */
  EntityKind entity();

  /** Whether the API returns the payload. */
  boolean showsPayload();

  /** Go's name for the type of its spec. */
  String goName();

  /** The filters that its list supports. */
  Set<String> filters();

  /** Returns the part of a client's spec that is stored. */
  PayloadSpec kept(PayloadSpec sent);

  K id(String text);

  Map<K, Versioned<SealedPayload>> all(SwarmView view);

  /** The first error in the spec of a new object with a payload of this size in bytes. */
  Optional<SpecFault> fault(PayloadSpec spec, int size);

  CompletionStage<CommandResult> ask(Commands commands, K id, PayloadCommand command, Meta meta);
}
