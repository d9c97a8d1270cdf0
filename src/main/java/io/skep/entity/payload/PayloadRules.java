package io.skep.entity.payload;

import io.skep.entity.payload.PayloadCommand.CreatePayload;
import io.skep.entity.payload.PayloadCommand.RemovePayload;
import io.skep.entity.payload.PayloadCommand.UpdatePayload;
import io.skep.entity.payload.PayloadRejection.OnlyLabels;
import io.skep.model.Decision;
import io.skep.model.EntityKind;
import io.skep.model.Meta;
import io.skep.model.ObjectRejection.NameTaken;
import io.skep.model.ObjectRejection.NotFound;
import io.skep.model.ObjectRejection.OutOfSequence;
import io.skep.model.SealedBytes;
import io.skep.model.spec.PayloadSpec;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The rules for one secret or config. Its payload (content) is stored "sealed" (encrypted) and
 * never changes; only its labels do. {@code created}, {@code updated} and {@code removed} supply
 * the events, whose type is {@code E}.
 */
public record PayloadRules<E>(
    EntityKind kind,
    String id,
    BiFunction<PayloadSpec, SealedBytes, E> created,
    Function<PayloadSpec, E> updated,
    E removed) {
  public Decision<E> decide(@Nullable SealedPayload state, PayloadCommand command) {
    if (state == null) {
      return command instanceof CreatePayload create
          ? Decision.accept(created.apply(create.spec(), create.sealed()))
          : Decision.refuse(new NotFound(kind, id));
    }
    return switch (command) {
      case CreatePayload create -> repeatCreate(state, create);
      case UpdatePayload update -> update(state, update);
      case RemovePayload remove -> state.removed() ? Decision.noChange() : Decision.accept(removed);
    };
  }

  private Decision<E> repeatCreate(SealedPayload state, CreatePayload command) {
    boolean same =
        !state.removed()
            && state.spec().equals(command.spec())
            && state.sealed().equals(command.sealed());
    return same ? Decision.noChange() : Decision.refuse(new NameTaken(kind, state.name()));
  }

  private Decision<E> update(SealedPayload state, UpdatePayload command) {
    if (state.removed()) {
      return Decision.refuse(new NotFound(kind, id));
    }
    PayloadSpec relabelled = state.spec().withLabels(command.spec().labels());
    if (!relabelled.equals(command.spec())) {
      return Decision.refuse(new OnlyLabels());
    }
    return command.expectedRevision() == state.revision()
        ? Decision.accept(updated.apply(relabelled))
        : Decision.refuse(new OutOfSequence());
  }

  /** Has no effect if the object exists. */
  public static SealedPayload applyCreated(
      @Nullable SealedPayload state, PayloadSpec spec, SealedBytes sealed, Meta meta) {
    return state == null
        ? new SealedPayload(spec, sealed, 1, meta.time(), meta.time(), false)
        : state;
  }

  public SealedPayload applyUpdated(@Nullable SealedPayload state, PayloadSpec spec, Meta meta) {
    SealedPayload before = requireCreated(state);
    return new SealedPayload(
        spec, before.sealed(), before.revision() + 1, before.createdAt(), meta.time(), false);
  }

  public SealedPayload applyRemoved(@Nullable SealedPayload state, Meta meta) {
    SealedPayload before = requireCreated(state);
    return new SealedPayload(
        before.spec(), before.sealed(), before.revision(), before.createdAt(), meta.time(), true);
  }

  private SealedPayload requireCreated(@Nullable SealedPayload state) {
    if (state == null) {
      throw new IllegalStateException(kind + " " + id + ": does not start with its creation");
    }
    return state;
  }
}
