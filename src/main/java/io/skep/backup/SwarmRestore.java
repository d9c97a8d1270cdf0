package io.skep.backup;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.Config;
import io.skep.audit.output.OutputFiles;
import io.skep.ca.RootCa;
import io.skep.entity.payload.SealedPayload;
import io.skep.entity.retention.RetentionDecider;
import io.skep.external.files.AtomicFile;
import io.skep.external.files.Directories;
import io.skep.journal.AesGcmCipher;
import io.skep.journal.PayloadCipher;
import io.skep.journal.copy.EventSource;
import io.skep.journal.copy.EventTarget;
import io.skep.journal.raft.RaftEventTarget;
import io.skep.model.EntityKind;
import io.skep.model.FormerNodes;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.Sealed;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.node.AddressSource;
import io.skep.node.AddressUse;
import io.skep.node.AdvertiseAddress;
import io.skep.node.DataDirectory;
import io.skep.node.FirstNode;
import io.skep.node.JournalLocation;
import io.skep.node.NodeKeys;
import io.skep.node.OwnAddress;
import io.skep.node.StartupException;
import io.skep.node.SwarmSecretBox;
import io.skep.node.SwarmState;
import io.skep.state.SharedObjects;
import io.skep.state.Versioned;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Creates a new swarm from the history of another one, up to a chosen moment. The other swarm may
 * still be running; it is only read.
 *
 * <p>The new swarm has its own CA, join tokens, journal key and manager, so the two can never mix,
 * not even at the same addresses. With {@code --take-over}, the new swarm replaces a lost one and
 * keeps its CA, tokens and workers instead.
 */
public final class SwarmRestore {
  private final SecureRandom random = new SecureRandom();
  private final RestoreSource source;
  private final PastSwarm past;
  private final Meta meta;

  private SwarmRestore(RestoreSource source, PastSwarm past, Meta meta) {
    this.source = source;
    this.past = past;
    this.meta = meta;
  }

  /**
   * The options of a restore from a file or a manager's data directory to a new data directory.
   *
   * @param moment the index of an event, or an RFC 3339 time; empty for the last event
   * @param advertise the address that other nodes connect to; null for the host's only address
   * @param takeOver whether the new manager takes over the workers of the old swarm
   * @param drain whether the new manager gets no tasks
   */
  public record Request(
      String moment,
      Path from,
      Source source,
      Path to,
      String listen,
      @Nullable String advertise,
      boolean takeOver,
      boolean drain) {}

  public enum Source {
    DATA_DIRECTORY,
    EXPORT,
    BACKUP
  }

  /**
   * The result of a restore.
   *
   * @param time when the last restored event was written
   * @param omittedEvents how many later events the source has
   * @param emptySecretsAndConfigs those whose keys are missing: they were removed since, or the
   *     source is an export
   * @param stoppedWebhooks the names of the webhook subscriptions that were stopped
   * @param suspendedVolumes the names of the cluster volumes whose driver calls are blocked
   * @param clientCaLost whether access control is on, and the key of its CA is missing
   */
  public record Restored(
      long lastEventIndex,
      Instant time,
      long omittedEvents,
      int serviceCount,
      List<String> emptySecretsAndConfigs,
      List<String> stoppedWebhooks,
      List<String> suspendedVolumes,
      boolean clientCaLost) {}

  /**
   * Restores a swarm. The new directory is usable only if this method succeeds.
   *
   * @param config the complete configuration, with the Cassandra settings if the events are there
   * @param unlockKey prompts for a backup's keys (separated by spaces) or a locked swarm's key
   * @throws StartupException if the moment is not in the log, or a directory or address cannot be
   *     used
   */
  public static Restored restore(
      Request request,
      Config config,
      Supplier<String> unlockKey,
      Meta meta,
      JournalCopy.Progress progress)
      throws IOException {
    RestoreSource source =
        switch (request.source()) {
          case DATA_DIRECTORY -> StoredSwarm.open(request.from(), unlockKey);
          case EXPORT -> ExportedSwarm.of(request.from(), unlockKey, new SecureRandom());
          case BACKUP -> new Backup(request.from(), unlockKey.get());
        };
    try (DataDirectory data = DataDirectory.lock(request.to())) {
      if (SwarmState.existsIn(data.swarmDir())) {
        throw new StartupException(
            "--to: " + request.to() + " has a swarm (expected: a new directory)");
      }
      data.dropUnfinishedSwarm(); // left by an interrupted attempt
      try {
        return restore(source, request, config, meta, progress, data.swarmDir());
      } finally {
        Directories.delete(
            SwarmState.existsIn(data.swarmDir())
                ? JournalLocation.workDir(data.swarmDir())
                : data.swarmDir());
      }
    }
  }

  private static Restored restore(
      RestoreSource source,
      Request request,
      Config config,
      Meta meta,
      JournalCopy.Progress progress,
      Path folder)
      throws IOException {
    Path workDir = Files.createDirectories(JournalLocation.workDir(folder)).resolve("source");
    try (EventSource events = source.events(config, workDir)) {
      PayloadCipher cipher = source.cipher();
      long index =
          request.moment().isEmpty()
              ? events.lastIndex()
              : PastSwarm.indexOf(request.moment(), events, cipher);
      PastSwarm past = PastSwarm.at(index, events, cipher);
      return new SwarmRestore(source, past, meta).create(folder, request, events, progress);
    }
  }

  private Restored create(
      Path folder, Request request, EventSource events, JournalCopy.Progress progress)
      throws IOException {
    SwarmState state = newManagerState(request);
    NodeKeys keys = source.createKeys(folder, random);
    if (!source.hasOldKeys()) {
      keys.destroyPayloads(encryptedObjectIds()); // without the old keys, their content is lost
    }
    RootCa ca = request.takeOver() ? oldCa(keys) : RootCa.create(meta.time(), random);
    FirstNode.issueCertificate(past.cluster().spec(), state, keys, ca, meta, random);
    PayloadCipher cipher = new AesGcmCipher(keys.journalKey().bytes());
    OfflineCommands commands =
        new OfflineCommands(
            past.lastEvent(), past.sequenceNumbers(), cipher, past.withClockOffset(meta));
    RestoreEvents restoreEvents = new RestoreEvents(past, commands, request.takeOver());
    List<String> stopped = List.of();
    if (!request.takeOver()) {
      restoreEvents.replaceCa(keys.secretCipher(), ca, source.hasOldKeys());
      stopped = restoreEvents.stopWebhooks();
    }
    restoreEvents.cancelDeployments();
    restoreEvents.failVolumeMoves();
    restoreEvents.suspendVolumes();
    restoreEvents.replaceNodes(state, request.drain());
    // Logs the snapshot of the archived events again, if it came after the restored event.
    past.snapshotEvents()
        .forEach(
            event ->
                commands.execute(
                    EntityKind.HISTORY.persistenceId(event.entityId()),
                    new RetentionDecider(),
                    null,
                    event));
    try (EventTarget target =
        RaftEventTarget.create(
            JournalLocation.journalDir(folder), state.nodeId().value(), state.raftAddress())) {
      new JournalCopy(past.lastEvent().index(), source.cipher(), cipher, progress)
          .run(events, target);
      target.add(commands.events());
      target.complete();
    }
    new OutputFiles(folder, keys.secretCipher())
        .restore(
            source.failedTaskOutput(),
            past.view(),
            Instant.ofEpochMilli(past.lastEvent().writtenAt()));
    List<String> lost = findLostPayloads(keys);
    if (source.hasOldKeys()) {
      keys.lock(past.cluster().unlockKey()); // encrypts the keys if the old swarm had autolock on
    }
    if (request.takeOver() || !request.drain()) {
      writeFormerNodes(folder);
    }
    JournalLocation.record(folder, JournalLocation.RAFT);
    writeAddressSources(folder, request);
    state.write(folder); // last, because this file marks the directory as a complete swarm
    return new Restored(
        past.lastEvent().index(),
        Instant.ofEpochMilli(past.lastEvent().writtenAt()),
        events.lastIndex() - past.lastEvent().index(),
        past.view().services().size(),
        lost,
        stopped,
        past.view().shared().volumes().names().keySet().stream().sorted().toList(),
        // The access policy has a client CA if access control is on.
        past.view().policy().ca() != null && !source.hasOldKeys());
  }

  /**
   * Writes the old swarm's node and service IDs to a file, so that the agent can stop that swarm's
   * containers on this host. A trial restore ({@code --drain} alone) skips this step.
   */
  private void writeFormerNodes(Path folder) throws IOException {
    Map<String, Long> services = new HashMap<>();
    past.view()
        .services()
        .forEach(
            (id, service) ->
                services.put(
                    id.value(),
                    Optional.ofNullable(service.value().spec().taskTemplate())
                        .map(TaskSpec::containerSpec)
                        .map(ContainerSpec::stopGracePeriod)
                        .orElse(0L)));
    Set<String> nodes =
        past.view().nodes().keySet().stream().map(NodeId::value).collect(Collectors.toSet());
    AtomicFile.replace(
        Files.createDirectories(folder.resolve("agent")).resolve(FormerNodes.FILE),
        new ObjectMapper().writeValueAsBytes(new FormerNodes(nodes, services)),
        AtomicFile.PUBLIC);
  }

  private SwarmState newManagerState(Request request) throws IOException {
    try {
      AdvertiseAddress.HostPort listen = AdvertiseAddress.parseListen(request.listen());
      return FirstNode.initialState(
          past.cluster().id(),
          listen,
          AdvertiseAddress.choose(request.advertise(), null, listen),
          null);
    } catch (AdvertiseAddress.InvalidAddressException e) {
      String why = String.valueOf(e.getMessage());
      String hint = why.startsWith("could not") ? " - specify one with --advertise-addr" : "";
      throw new StartupException(why + hint, e);
    }
  }

  /** Stores how the addresses were chosen, so that the node can replace one that it loses. */
  private static void writeAddressSources(Path folder, Request request) throws IOException {
    try {
      AddressSource listen = AdvertiseAddress.sourceOf(request.listen());
      boolean listensEverywhere =
          AdvertiseAddress.isWildcard(AdvertiseAddress.parseListen(request.listen()).host());
      AddressSource advertised =
          request.advertise() == null && !listensEverywhere
              ? listen
              : AdvertiseAddress.sourceOf(request.advertise());
      new OwnAddress(folder)
          .recordSources(Map.of(AddressUse.ADVERTISED, advertised, AddressUse.LISTEN, listen));
    } catch (AdvertiseAddress.InvalidAddressException e) {
      throw new StartupException(String.valueOf(e.getMessage()), e);
    }
  }

  private RootCa oldCa(NodeKeys keys) {
    Sealed key = past.cluster().caKey();
    if (key == null || !source.hasOldKeys()) {
      throw new StartupException(
          "--take-over needs the key of the swarm's CA, which an export does not have, nor a swarm"
              + " with an external CA");
    }
    return RootCa.of(
        String.valueOf(past.cluster().tlsInfo().trustRoot()),
        keys.secretCipher().decrypt(key),
        meta.time());
  }

  /** Returns the persistence IDs of the objects that are encrypted with keys of their own. */
  private List<String> encryptedObjectIds() {
    SharedObjects shared = past.view().shared();
    return Stream.of(
            shared.secrets().keySet().stream()
                .map(id -> EntityKind.SECRET.persistenceId(id.value())),
            shared.configs().keySet().stream()
                .map(id -> EntityKind.CONFIG.persistenceId(id.value())),
            shared.subscriptions().keySet().stream()
                .map(id -> EntityKind.SUBSCRIPTION.persistenceId(id.value())))
        .flatMap(ids -> ids)
        .toList();
  }

  /** Returns the names of the secrets and configs ("payloads") whose keys are destroyed. */
  private List<String> findLostPayloads(NodeKeys keys) throws IOException {
    List<String> lost = new ArrayList<>();
    try (SwarmSecretBox box = keys.payloadCipher()) {
      past.view()
          .shared()
          .secrets()
          .forEach((id, each) -> addIfLost(box, EntityKind.SECRET, id.value(), each, lost));
      past.view()
          .shared()
          .configs()
          .forEach((id, each) -> addIfLost(box, EntityKind.CONFIG, id.value(), each, lost));
    }
    return lost.stream().sorted().toList();
  }

  private static void addIfLost(
      SwarmSecretBox box,
      EntityKind kind,
      String id,
      Versioned<SealedPayload> object,
      List<String> lost) {
    boolean fromDriver = kind == EntityKind.SECRET && object.value().spec().hasDriver();
    if (!fromDriver
        && box.decryptPayload(kind.persistenceId(id), object.value().sealed()).isEmpty()) {
      lost.add(kind + " " + object.value().name());
    }
  }
}
