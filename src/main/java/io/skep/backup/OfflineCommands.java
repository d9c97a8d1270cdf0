package io.skep.backup;

import io.skep.entity.Decider;
import io.skep.journal.EventSerializer;
import io.skep.journal.PayloadCipher;
import io.skep.journal.copy.CopiedEvent;
import io.skep.model.Decision;
import io.skep.model.Meta;
import io.skep.model.Recorded;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Executes commands without a running swarm. The caller adds their events to a journal. */
final class OfflineCommands {
  private static final EventSerializer SERIALIZER = new EventSerializer();

  private final List<CopiedEvent> events = new ArrayList<>();
  private final Map<String, Long> sequenceNumbers;
  private final CopiedEvent last;
  private final PayloadCipher cipher;
  private final Meta meta;

  /** Starts after the event {@code last}; the map holds each entity's last sequence number. */
  OfflineCommands(
      CopiedEvent last, Map<String, Long> sequenceNumbers, PayloadCipher cipher, Meta meta) {
    this.last = last;
    this.sequenceNumbers = new HashMap<>(sequenceNumbers);
    this.cipher = cipher;
    this.meta = meta;
  }

  /** The events of all commands so far, in order. */
  List<CopiedEvent> events() {
    return events;
  }

  /** Returns the entity's next state; null means no entity. Throws if the command is refused. */
  <C, E, S> @Nullable S execute(
      String persistenceId, Decider<C, E, S> decider, @Nullable S state, C command) {
    return switch (decider.decide(state, command)) {
      case Decision.Refused<E>(var reason) ->
          throw new IllegalStateException(persistenceId + " refuses " + command + ": " + reason);
      case Decision.Accepted<E>(var decided) -> {
        S next = state;
        for (E event : decided) {
          add(persistenceId, new Recorded<>(meta, event));
          next = decider.apply(next, event, meta);
        }
        yield next;
      }
    };
  }

  private void add(String persistenceId, Recorded<?> recorded) {
    long number = sequenceNumbers.merge(persistenceId, 1L, Long::sum);
    events.add(
        CopiedEvent.encrypted(
            last.index() + events.size() + 1,
            last.term(),
            meta.time().toEpochMilli(),
            persistenceId,
            number,
            "restore", // the ID of the writer
            SERIALIZER.identifier(),
            SERIALIZER.manifest(recorded),
            SERIALIZER.toBinary(recorded),
            cipher));
  }
}
