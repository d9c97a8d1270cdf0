package io.skep.agent.move;

import io.skep.agent.copy.Owners;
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
 * The sending node's side of volume moves. Sends the files in passes (rounds of copying, like runs
 * of rsync), and renames the originals to backups once the move is done. Thread-safe; blocks.
 */
final class Departures {
  private static final Logger LOG = LoggerFactory.getLogger(Departures.class);

  /** A sender is not told that a move was aborted, so it drops the state of an idle move. */
  private static final long KEPT_MINUTES = 60;

  /** The file lists and the byte count of a move's previous pass, which the next one reuses. */
  private static final class Memory {
    final Map<String, TreeSender> senders = new HashMap<>();
    long bytes;
  }

  private final MoveLedger ledger;
  private final VolumeFiles files;

  /** By move ID. A running pass removes its entry, so a concurrent pass starts from scratch. */
  private final Map<String, Memory> resting = new ConcurrentHashMap<>();

  Departures(MoveLedger ledger, VolumeFiles files) {
    this.files = files;
    this.ledger = ledger;
  }

  void send(HostVolumes host, VolumeCargo cargo, Link link) throws IOException {
    Memory memory = new Memory(); // A new object, so that an earlier timer does not free it.
    Memory earlier = resting.remove(cargo.move());
    if (earlier != null) {
      memory.senders.putAll(earlier.senders);
      memory.bytes = earlier.bytes;
    }
    try {
      requireAtRest(host, cargo);
      Map<String, String> ids = ids(host, cargo);
      sendTrees(host, cargo, link, memory, ids);
      requireAtRest(host, cargo);
      if (!ids.equals(ids(host, cargo))) {
        throw new IOException("a volume was removed or made during the copy");
      }
      PassMessages.write(link, true);
      PassMessages.read(link, Boolean.class);
      if (cargo.last()) {
        ledger.passed(cargo.volumes(), cargo.version());
      }
    } finally {
      free(resting.put(cargo.move(), memory));
      CompletableFuture.delayedExecutor(KEPT_MINUTES, TimeUnit.MINUTES)
          .execute(() -> free(resting.remove(cargo.move(), memory) ? memory : null));
    }
  }

  private static void requireAtRest(HostVolumes host, VolumeCargo cargo) throws IOException {
    if (cargo.last()) {
      host.requireNoRunning(cargo.volumes(), VolumeSurvey.User::writable);
    }
  }

  /** Returns the ID of each volume that exists; an empty string for a volume without an ID. */
  private Map<String, String> ids(HostVolumes host, VolumeCargo cargo) throws IOException {
    Map<String, String> ids = new TreeMap<>();
    for (String name : cargo.volumes()) {
      if (host.find(name).isPresent()) {
        ids.put(name, files.look(name).validId());
      }
    }
    return ids;
  }

  private void sendTrees(
      HostVolumes host, VolumeCargo cargo, Link link, Memory memory, Map<String, String> ids)
      throws IOException {
    Map<String, Map<String, String>> labels = new TreeMap<>();
    for (String name : cargo.volumes()) {
      host.findMovable(name)
          .filter(_ -> host.hasDirectory(name))
          .ifPresent(volume -> labels.put(name, volume.labels()));
    }
    Owners owners =
        OwnerShift.between(host.confinement(), PassMessages.read(link, Confinement.class));
    PassMessages.write(link, new PassMessages.Offer(labels, ids));
    long total = memory.bytes > 0 ? memory.bytes : measure(host, List.copyOf(labels.keySet()));
    long[] done = {0};
    for (String name : labels.keySet()) {
      // File times come from the host's clock, even if the daemon was given another clock.
      TreeSender fresh = new TreeSender(ledger.folder(), InstantSource.system());
      TreeSender.Pass pass =
          new TreeSender.Pass(
              host.data(name),
              cargo.last(),
              owners,
              bytes -> {
                done[0] += bytes;
                link.progress(done[0], Math.max(done[0], total));
              });
      try {
        memory.senders.computeIfAbsent(name, _ -> fresh).send(pass, link.in(), link.out());
      } catch (IOException e) {
        throw PassMessages.about(name, e);
      }
    }
    memory.bytes = done[0];
    link.progress(done[0], done[0]);
  }

  private static long measure(HostVolumes host, List<String> names) throws IOException {
    long bytes = 0;
    for (String name : names) {
      try {
        bytes += Trees.measure(host.data(name)).bytes();
      } catch (IOException e) {
        throw PassMessages.about(name, e);
      }
    }
    return bytes;
  }

  /**
   * Renames the moved volumes to backups, and returns the new names by volume. The caller must hold
   * the lock for renames.
   */
  Map<String, String> setAside(HostVolumes host, SetVolumesAside order) throws IOException {
    free(resting.remove(order.move()));
    Optional<MoveLedger.End> end = ledger.end(order.move());
    if (end.isPresent()) {
      if (end.get().outcome() == MoveLedger.Outcome.ADOPTED) {
        throw new Refusal("the move has brought the volumes to this node");
      }
      if (end.get().outcome() == MoveLedger.Outcome.SET_ASIDE) {
        return end.get().setAside();
      }
    }
    Map<String, String> names = new TreeMap<>();
    for (String name : order.volumes()) {
      if (!ledger.hasArrivedAfter(name, order.version())) {
        host.requireNoRunning(List.of(name), VolumeSurvey.User::writable);
        if (!host.isEmpty(name)) {
          files.movedAway().note(host.folder(), name, order.to());
        }
        host.setAside(name, "moved", order.move()).ifPresent(aside -> names.put(name, aside));
      }
    }
    ledger.ended(order.move(), new MoveLedger.End(MoveLedger.Outcome.SET_ASIDE, names));
    return names;
  }

  private static void free(@Nullable Memory memory) {
    for (TreeSender sender : memory == null ? List.<TreeSender>of() : memory.senders.values()) {
      try {
        sender.close();
      } catch (IOException e) {
        LOG.warn("cannot free the list of a volume's files: {}", e.toString());
      }
    }
  }
}
