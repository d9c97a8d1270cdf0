package io.skep.agent.move;

import io.skep.agent.copy.TreeReceiver;
import io.skep.agent.copy.Trees;
import io.skep.agent.data.MovedVolumes;
import io.skep.agent.move.MoveLedger.Arrival;
import io.skep.agent.move.MoveLedger.End;
import io.skep.agent.move.MoveLedger.Outcome;
import io.skep.agent.transfer.Link;
import io.skep.external.files.Directories;
import io.skep.protocol.AgentQuestion.AdoptVolumes;
import io.skep.protocol.AgentQuestion.DiscardVolumes;
import io.skep.protocol.VolumeCargo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The receiving node's side of volume moves. The files arrive in passes (rounds of copying, like
 * runs of rsync; a {@link VolumeCargo} describes one) into a {@link Staging} area, and the leader
 * then orders the node to adopt the copies as the real volumes, or to discard them. The version of
 * a pass or order is the log index of the event that caused it. Blocks; the caller allows one call
 * at a time for each move.
 */
final class Arrivals {
  private static final String NO_COPY_MESSAGE = "the node has no complete copy from this move";

  private final MoveLedger ledger; // stores how moves ended, and which brought each volume
  private final MovedVolumes movedAway; // the volumes that have left this host

  /** By move ID, then by the staged copy's path, which changes when the engine restarts. */
  private final Map<String, Map<Path, TreeReceiver>> receivers = new ConcurrentHashMap<>();

  Arrivals(MoveLedger ledger, MovedVolumes movedAway) {
    this.movedAway = movedAway;
    this.ledger = ledger;
  }

  /**
   * Receives one pass. The leader may already rely on a complete copy, so only a pass with a higher
   * version may change that copy; a repetition of the final pass only compares the files.
   */
  void receive(HostVolumes host, VolumeCargo pass, Link link) throws IOException {
    Staging staging = new Staging(host, pass.move());
    Staging.State state = staging.state().orElse(Staging.State.NONE);
    boolean compareOnly = state.complete() && state.version() == pass.version();
    if (ledger.result(pass.move()).isPresent()) {
      throw new StepRefusedException("the move has ended");
    }
    if (pass.version() < state.version() || (compareOnly && !pass.last())) {
      throw new StepRefusedException("a later pass has taken its place");
    }
    for (String name : pass.volumes()) {
      host.findMovable(name); // throws if the volume cannot be replaced
      if (state.complete() && Files.notExists(staging.copyDirectory(name))) {
        throw new StepRefusedException("the copies are already being adopted as volumes");
      }
    }
    if (pass.version() > state.version()) {
      staging.create();
      state = new Staging.State(pass.version(), false, Map.of(), state.copied(), state.orphaned());
      staging.write(state);
    }
    PassMessages.write(link, host.confinement()); // its userns-remap and SELinux setup
    PassMessages.Offer offer = PassMessages.read(link, PassMessages.Offer.class);
    Map<String, Map<String, String>> labels = offer.labels();
    requireSameVolumes(staging, state, offer);
    if (compareOnly && !labels.equals(state.labels())) {
      throw new StepRefusedException("a volume was removed or made since the last pass");
    }
    for (String name : new TreeSet<>(pass.volumes())) {
      try {
        if (labels.containsKey(name)) {
          receiveTree(staging, name, link, compareOnly);
        } else if (!compareOnly) {
          // An empty directory stands for a volume that the sender does not have.
          Trees.delete(staging.hardLinkDirectory(name));
          Trees.delete(staging.copyDirectory(name));
          Directories.sync(
              Directories.parent(Files.createDirectories(staging.copyDirectory(name))));
        }
      } catch (IOException e) {
        throw PassMessages.withVolumeName(name, e);
      }
    }
    PassMessages.read(link, Boolean.class); // the sender's checks have passed
    Map<String, String> copied = new TreeMap<>(); // the sender's volume IDs, by name
    labels.keySet().forEach(name -> copied.put(name, offer.ids().getOrDefault(name, "")));
    staging.write(
        new Staging.State(
            pass.version(), pass.last(), pass.last() ? labels : Map.of(), copied, false));
    if (pass.last()) {
      ledger.dropArrivalsAfter(pass.volumes(), pass.version()); // those are from another log
    }
    PassMessages.write(link, true);
  }

  /**
   * Refuses a pass if a volume that an earlier pass copied is gone from the sender, or was
   * re-created there. The pass would delete the staged copy, which may be the only one left.
   */
  private static void requireSameVolumes(
      Staging staging, Staging.State state, PassMessages.Offer offer) throws IOException {
    for (Map.Entry<String, String> copy : state.copied().entrySet()) {
      String name = copy.getKey();
      boolean same =
          offer.labels().containsKey(name)
              && (copy.getValue().isEmpty() || copy.getValue().equals(offer.ids().get(name)));
      if (!same && staging.hasFiles(name)) {
        staging.write(
            new Staging.State(
                state.version(), state.complete(), state.labels(), state.copied(), true));
        throw new StepRefusedException(
            "volume " + name + " was removed from the old node; the copy here is kept");
      }
    }
  }

  private void receiveTree(Staging staging, String name, Link link, boolean compareOnly)
      throws IOException {
    Path scratch = ledger.folder();
    TreeReceiver receiver =
        receivers
            .computeIfAbsent(staging.moveId(), _ -> new HashMap<>())
            .computeIfAbsent(
                staging.copyDirectory(name),
                copy -> new TreeReceiver(copy, staging.hardLinkDirectory(name), scratch));
    if (compareOnly) {
      receiver.compare(link.in(), link.out());
    } else {
      receiver.receive(link.in(), link.out());
    }
  }

  /**
   * Turns the staged copies into the real volumes, and returns the backup's name for each volume
   * that had files here. The caller must hold the lock for renames.
   */
  Map<String, String> adopt(HostVolumes host, AdoptVolumes order) throws IOException {
    Staging staging = new Staging(host, order.move());
    receivers.remove(order.move());
    End result = ledger.result(order.move()).orElse(null);
    if (result == null) {
      Staging.State state =
          staging
              .state()
              .filter(Staging.State::complete)
              .orElseThrow(() -> new StepRefusedException(NO_COPY_MESSAGE));
      if (order.version() < state.version()) {
        throw new StepRefusedException("a later pass has taken the place of this order");
      }
      Map<String, String> backups = new TreeMap<>();
      for (String name : order.volumes()) {
        adopt(staging, state, name, order).ifPresent(backup -> backups.put(name, backup));
      }
      result = new End(Outcome.ADOPTED, backups);
      ledger.recordResult(order.move(), result);
    }
    if (result.outcome() != Outcome.ADOPTED) {
      throw new StepRefusedException("the move has ended without a copy on this node");
    }
    staging.delete();
    return result.setAside(); // the names of the backups
  }

  /** Adopts one copy. Moving its directory comes last, so a retry can tell that it is done. */
  private Optional<String> adopt(
      Staging staging, Staging.State state, String name, AdoptVolumes order) throws IOException {
    HostVolumes host = staging.host();
    if (Files.notExists(staging.copyDirectory(name))) {
      Arrival arrival = ledger.latestArrivals().get(name);
      if (arrival == null || !arrival.move().equals(order.move())) {
        throw new StepRefusedException(NO_COPY_MESSAGE + " of the volume " + name);
      }
      return host.latestBackup(name, "replaced", order.move());
    }
    if (ledger.hasArrivedAfter(name, order.version())) {
      throw new StepRefusedException(
          "a later move has brought the volume " + name + " to this node");
    }
    host.requireNotInUse(List.of(name), _ -> true);
    Trees.delete(staging.hardLinkDirectory(name));
    // "replaced" becomes part of the name of the existing volume's backup.
    Optional<String> backup = host.moveToBackup(name, "replaced", order.move());
    ledger.recordArrival(name, new Arrival(order.move(), order.version()));
    movedAway.forget(host.volumesRoot(), name);
    Map<String, String> labels = state.labels().get(name);
    if (labels == null) {
      Files.delete(staging.copyDirectory(name));
    } else {
      host.create(name, Map.of(), labels);
      host.moveIntoVolume(name, staging.copyDirectory(name));
    }
    return backup;
  }

  /**
   * Undoes an aborted move by renaming the copies that it has adopted, and returns their new names.
   * They are not deleted, because somebody may have written to them; nor is a staged copy whose
   * original may be gone ("orphaned"). The caller must hold the lock for renames.
   */
  Map<String, String> abandon(HostVolumes host, DiscardVolumes order) throws IOException {
    receivers.remove(order.move());
    Optional<End> result = ledger.result(order.move());
    if (result.isPresent() && result.get().outcome() != Outcome.ADOPTED) {
      return result.get().setAside();
    }
    Map<String, String> backups = new TreeMap<>();
    for (Map.Entry<String, Arrival> each : ledger.latestArrivals().entrySet()) {
      String name = each.getKey();
      if (each.getValue().move().equals(order.move())) {
        if (each.getValue().version() > order.version()) {
          throw new StepRefusedException("a later event has adopted the copies");
        }
        host.requireNotInUse(List.of(name), _ -> true);
        host.moveToBackup(name, "abandoned", order.move())
            .ifPresent(backup -> backups.put(name, backup));
      }
    }
    Staging staging = new Staging(host, order.move());
    Staging.State state = staging.state().orElse(Staging.State.NONE);
    for (String name : state.copied().keySet()) {
      if ((state.orphaned() || order.keep().contains(name)) && staging.hasFiles(name)) {
        host.createBackup(name, "abandoned", order.move(), staging.copyDirectory(name));
      }
      host.latestBackup(name, "abandoned", order.move())
          .ifPresent(backup -> backups.put(name, backup));
    }
    ledger.recordResult(order.move(), new End(Outcome.DISCARDED, backups));
    return backups;
  }
}
