package io.skep.agent.move;

import io.skep.agent.copy.IdMapping;
import io.skep.agent.copy.TreeSender;
import io.skep.agent.copy.Trees;
import io.skep.agent.data.VolumeFiles;
import io.skep.agent.engine.Confinement;
import io.skep.agent.transfer.Link;
import io.skep.model.inventory.VolumeSurvey;
import io.skep.protocol.AgentQuestion.SetVolumesAside;
import io.skep.protocol.VolumeCargo;
import java.io.IOException;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sending node's side of moves of local volumes to another node. Sends the files in passes
 * (rounds of copying, like runs of rsync), and renames the originals to backups once the move is
 * done. A {@link VolumeCargo} describes one pass; its version is the log index of the event that
 * ordered the pass. An "arrival" in the ledger records that a move has brought a volume to this
 * node. Thread-safe; blocks.
 */
final class Departures {
  private static final Logger LOG = LoggerFactory.getLogger(Departures.class);

  /** A sender is not told that a move was aborted, so it drops the state of an idle move. */
  private static final long IDLE_EXPIRY_MINUTES = 60;

  /** The file lists and the byte count of a move's previous pass, which the next one reuses. */
  private static final class PassState {
    final Map<String, TreeSender> senders = new HashMap<>();
    long bytes;
  }

  private final MoveLedger ledger;
  private final VolumeFiles files;

  /** By move ID. A running pass removes its entry, so a concurrent pass starts from scratch. */
  private final Map<String, PassState> idleMoves = new ConcurrentHashMap<>();

  Departures(MoveLedger ledger, VolumeFiles files) {
    this.files = files;
    this.ledger = ledger;
  }

  void send(HostVolumes host, VolumeCargo cargo, Link link) throws IOException {
    PassState state = new PassState(); // A new object, so that an earlier timer does not free it.
    PassState previous = idleMoves.remove(cargo.move());
    if (previous != null) {
      state.senders.putAll(previous.senders);
      state.bytes = previous.bytes;
    }
    try {
      requireNoWriterInFinalPass(host, cargo);
      Map<String, String> ids = volumeIds(host, cargo);
      sendTrees(host, cargo, link, state, ids);
      requireNoWriterInFinalPass(host, cargo);
      if (!ids.equals(volumeIds(host, cargo))) {
        throw new IOException("a volume was removed or made during the copy");
      }
      // Tell the receiver that the checks have passed, and await its confirmation.
      PassMessages.write(link, true);
      PassMessages.read(link, Boolean.class);
      if (cargo.last()) {
        // Such arrivals come from another swarm's log, or from before a restore.
        ledger.dropArrivalsAfter(cargo.volumes(), cargo.version());
      }
    } finally {
      free(idleMoves.put(cargo.move(), state));
      CompletableFuture.delayedExecutor(IDLE_EXPIRY_MINUTES, TimeUnit.MINUTES)
          .execute(() -> free(idleMoves.remove(cargo.move(), state) ? state : null));
    }
  }

  private static void requireNoWriterInFinalPass(HostVolumes host, VolumeCargo cargo)
      throws IOException {
    if (cargo.last()) {
      host.requireNotInUse(cargo.volumes(), VolumeSurvey.User::writable);
    }
  }

  /** Returns the ID of each volume that exists; an empty string for a volume without an ID. */
  private Map<String, String> volumeIds(HostVolumes host, VolumeCargo cargo) throws IOException {
    Map<String, String> ids = new TreeMap<>();
    for (String name : cargo.volumes()) {
      if (host.find(name).isPresent()) {
        ids.put(name, files.inspect(name).validId());
      }
    }
    return ids;
  }

  private void sendTrees(
      HostVolumes host, VolumeCargo cargo, Link link, PassState state, Map<String, String> ids)
      throws IOException {
    Map<String, Map<String, String>> labels = new TreeMap<>();
    for (String name : cargo.volumes()) {
      host.findMovable(name)
          .filter(_ -> host.hasDirectory(name))
          .ifPresent(volume -> labels.put(name, volume.labels()));
    }
    IdMapping owners = // translates UIDs and GIDs for the receiver's user namespace
        OwnerShift.between(host.confinement(), PassMessages.read(link, Confinement.class));
    PassMessages.write(link, new PassMessages.Offer(labels, ids));
    long total = state.bytes > 0 ? state.bytes : measure(host, List.copyOf(labels.keySet()));
    long[] sentBytes = {0};
    for (String name : labels.keySet()) {
      // File times come from the host's clock, even if the daemon was given another clock.
      TreeSender newSender = new TreeSender(ledger.folder(), InstantSource.system());
      TreeSender.Pass pass =
          new TreeSender.Pass(
              host.dataDirectory(name),
              cargo.last(),
              owners,
              bytes -> {
                sentBytes[0] += bytes;
                link.progress(sentBytes[0], Math.max(sentBytes[0], total));
              });
      try {
        state.senders.computeIfAbsent(name, _ -> newSender).send(pass, link.in(), link.out());
      } catch (IOException e) {
        throw PassMessages.withVolumeName(name, e);
      }
    }
    state.bytes = sentBytes[0];
    link.progress(sentBytes[0], sentBytes[0]);
  }

  private static long measure(HostVolumes host, List<String> names) throws IOException {
    long bytes = 0;
    for (String name : names) {
      try {
        bytes += Trees.measure(host.dataDirectory(name)).bytes();
      } catch (IOException e) {
        throw PassMessages.withVolumeName(name, e);
      }
    }
    return bytes;
  }

  /** Renames the moved volumes to backups; returns the new names. The caller locks out renames. */
  Map<String, String> setAside(HostVolumes host, SetVolumesAside order) throws IOException {
    free(idleMoves.remove(order.move()));
    // The result says how the move has ended on this node, if it has.
    Optional<MoveLedger.End> result = ledger.result(order.move());
    if (result.isPresent()) {
      if (result.get().outcome() == MoveLedger.Outcome.ADOPTED) {
        throw new StepRefusedException("the move has brought the volumes to this node");
      }
      if (result.get().outcome() == MoveLedger.Outcome.SET_ASIDE) {
        return result.get().setAside();
      }
    }
    Map<String, String> names = new TreeMap<>();
    for (String name : order.volumes()) {
      if (!ledger.hasArrivedAfter(name, order.version())) { // else a later move brought it back
        host.requireNotInUse(List.of(name), VolumeSurvey.User::writable);
        if (!host.isEmpty(name)) {
          files.movedVolumes().recordMove(host.volumesRoot(), name, order.to());
        }
        host.moveToBackup(name, "moved", order.move()).ifPresent(backup -> names.put(name, backup));
      }
    }
    ledger.recordResult(order.move(), new MoveLedger.End(MoveLedger.Outcome.SET_ASIDE, names));
    return names;
  }

  private static void free(@Nullable PassState state) {
    for (TreeSender sender : state == null ? List.<TreeSender>of() : state.senders.values()) {
      try {
        sender.close();
      } catch (IOException e) {
        LOG.warn("cannot free the list of a volume's files: {}", e.toString());
      }
    }
  }
}
