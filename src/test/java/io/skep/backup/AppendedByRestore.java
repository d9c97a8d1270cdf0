package io.skep.backup;

import io.skep.journal.AesGcmCipher;
import io.skep.journal.EventSerializer;
import io.skep.journal.PayloadCipher;
import io.skep.journal.copy.CopiedEvent;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.Recorded;
import io.skep.model.spec.node.NodeRole;
import io.skep.node.SwarmState;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.io.NotSerializableException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;

/** The events with which {@code skep restore} replaces the nodes of a swarm, without any files. */
public final class AppendedByRestore {
  private static final EventSerializer SERIALIZER = new EventSerializer();
  private static final PayloadCipher CIPHER = new AesGcmCipher(new byte[32]);

  private AppendedByRestore() {}

  /** Returns the events that follow those of a view. */
  public static List<LoggedEvent> to(SwarmView view, NodeId manager, boolean takeOver, Meta meta) {
    CopiedEvent last = new CopiedEvent(view.index(), 1, 0, "", 1, "", "", 0, "", new byte[0]);
    PastSwarm past = new PastSwarm(last, view, Map.of(), List.of());
    OfflineCommands commands = new OfflineCommands(last, past.sequenceNumbers(), CIPHER, meta);
    SwarmState state =
        new SwarmState(
            past.cluster().id(),
            manager,
            NodeRole.MANAGER,
            true,
            "10.0.0.1",
            "10.0.0.1:2377",
            2377,
            2378,
            2379,
            List.of(),
            null);
    new RestoreEvents(past, commands, takeOver).replaceNodes(state, false);
    return commands.events().stream().map(AppendedByRestore::read).toList();
  }

  private static LoggedEvent read(CopiedEvent event) {
    try {
      Object recorded = SERIALIZER.fromBinary(event.payload(CIPHER), event.manifest());
      return new LoggedEvent(event.index(), event.persistenceId(), (Recorded<?>) recorded);
    } catch (NotSerializableException e) {
      throw new UncheckedIOException(e);
    }
  }
}
