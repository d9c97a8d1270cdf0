package io.skep.audit.history;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import io.skep.audit.history.Revision.Origin;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceDecider;
import io.skep.entity.service.ServiceEvent;
import io.skep.entity.service.ServiceEvent.ServiceCreated;
import io.skep.entity.service.ServiceEvent.ServiceRemoved;
import io.skep.entity.service.ServiceEvent.ServiceRolledBack;
import io.skep.entity.service.ServiceEvent.ServiceUpdated;
import io.skep.entity.service.ServiceEvent.UpdateStatusChanged;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.UpdateState;
import io.skep.model.spec.UpdateStatus;
import io.skep.state.LoggedEvent;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Gatherer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds all revisions of a service from its events, even for a removed service. Swarm itself only
 * keeps the last two.
 */
public final class Revisions {
  private static final ObjectWriter SORTED =
      new ObjectMapper().writer().with(JsonNodeFeature.WRITE_PROPERTIES_SORTED);

  /** The newest revision with each spec, by the digest of that. It lacks the last revision. */
  private final Map<String, Long> numbers = new HashMap<>();

  private @Nullable Revision last;
  private @Nullable Service state;

  private Revisions() {}

  /**
   * Returns the revisions, the oldest first. Each is passed on as soon as the next one begins, so
   * that the specs of all are never in memory together.
   *
   * @param history all events of one service, in order
   */
  public static Stream<Revision> of(Stream<LoggedEvent> history) {
    return history.gather(
        Gatherer.<LoggedEvent, Revisions, Revision>ofSequential(
            Revisions::new,
            (found, event, out) -> found.next(event).map(out::push).orElse(true),
            (found, out) -> Optional.ofNullable(found.last).ifPresent(out::push)));
  }

  /** Returns the revision that this event has ended. */
  private Optional<Revision> next(LoggedEvent logged) {
    if (!(logged.recorded().event() instanceof ServiceEvent event)) {
      return Optional.empty();
    }
    Service now = new ServiceDecider(logged.id()).apply(state, event, logged.recorded().meta());
    state = now;
    return switch (event) {
      case ServiceCreated created -> begin(logged, now, Origin.CREATED, null);
      case ServiceUpdated updated -> begin(logged, now, Origin.UPDATED, null);
      case ServiceRolledBack back -> {
        endRollout(back.status());
        yield begin(logged, now, Origin.ROLLED_BACK, target(back));
      }
      case UpdateStatusChanged changed -> {
        last = Objects.requireNonNull(last).with(now.updateStatus());
        yield Optional.empty();
      }
      case ServiceRemoved removed -> Optional.empty();
    };
  }

  /** Records that a rollback ended the rollout of the last revision, if it was in progress. */
  private void endRollout(UpdateStatus rollback) {
    Revision ended = Objects.requireNonNull(last);
    String state = ended.outcome() == null ? null : ended.outcome().state();
    if (UpdateState.UPDATING.is(state) || UpdateState.PAUSED.is(state)) {
      last = ended.with(rollback);
    }
  }

  /**
   * Returns the revision that a rollback restored. If the event does not contain it, this is the
   * newest earlier one with the same spec.
   */
  private @Nullable Long target(ServiceRolledBack back) {
    return back.toRevision() != null ? back.toRevision() : numbers.get(digest(back.spec()));
  }

  private static String digest(ServiceSpec spec) {
    try {
      byte[] json = SORTED.writeValueAsBytes(EventJson.tree(spec));
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(json));
    } catch (JsonProcessingException | NoSuchAlgorithmException e) {
      throw new IllegalStateException("no digest of the spec of " + spec.name(), e);
    }
  }

  private Optional<Revision> begin(
      LoggedEvent logged, Service now, Origin origin, @Nullable Long sameAs) {
    Optional<Revision> ended = Optional.ofNullable(last);
    ended.ifPresent(revision -> numbers.put(digest(revision.spec()), revision.number()));
    last =
        new Revision(
            now.revision(),
            logged.index(),
            logged.recorded().meta(),
            origin,
            sameAs,
            now.spec(),
            now.registryAuth(),
            now.updateStatus());
    return ended;
  }
}
