package io.skep.agent.move;

import io.skep.agent.data.ExpectedVolumeStore;
import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineCalls;
import io.skep.agent.engine.EngineException;
import io.skep.agent.transfer.Carrier;
import io.skep.agent.transfer.Link;
import io.skep.external.files.Directories;
import io.skep.model.data.ExpectedVolume;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.AgentQuestion.AdoptVolumes;
import io.skep.protocol.AgentQuestion.DiscardVolumes;
import io.skep.protocol.AgentQuestion.RemoveCopy;
import io.skep.protocol.AgentQuestion.RestoreCopy;
import io.skep.protocol.AgentQuestion.SetVolumesAside;
import io.skep.protocol.AgentQuestion.SurveyVolumes;
import io.skep.protocol.VolumeCargo;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's entry point for moving local volumes between nodes: executes the leader's requests
 * ("questions"), and sends and receives the files, as described by a "cargo". An "old copy" is a
 * volume that was set aside under a backup name. Thread-safe.
 */
public final class VolumeMoves implements Carrier<VolumeCargo> {
  private static final Logger LOG = LoggerFactory.getLogger(VolumeMoves.class);
  private static final int MAX_CONCURRENT_REQUESTS = 16;
  private static final String BUSY_MESSAGE =
      "the node is still at work on an earlier step of the move";

  private final Engine engine;
  private final EngineCalls calls; // runs engine calls with timeouts
  private final ExpectedVolumeStore expectedVolumes; // the volumes this node should have
  private final Departures departures; // the sending side
  private final Arrivals arrivals; // the receiving side
  private final Semaphore requestPermits = new Semaphore(MAX_CONCURRENT_REQUESTS);

  /** The IDs of the moves that a thread is working on. */
  private final Set<String> busyMoves = ConcurrentHashMap.newKeySet();

  /** Held while volumes are renamed, because two moves can involve the same volume. */
  private final Object renameLock = new Object();

  /** Anonymous volumes already converted to named ones; guarded by {@link #renameLock}. */
  private final Set<String> converted = new HashSet<>();

  /** Keeps its record of moves, and scratch files, in {@code folder}, created on first use. */
  public VolumeMoves(Engine engine, EngineCalls calls, Path folder) {
    this.engine = engine;
    this.calls = calls;
    MoveLedger ledger = new MoveLedger(folder.resolve("ledger.json"));
    this.expectedVolumes = new ExpectedVolumeStore(engine, Directories.parent(folder));
    this.departures = new Departures(ledger, expectedVolumes.files());
    this.arrivals = new Arrivals(ledger, expectedVolumes.files().movedVolumes());
  }

  public ExpectedVolumeStore expectedVolumes() {
    return expectedVolumes;
  }

  @Override
  public Class<VolumeCargo> cargoType() {
    return VolumeCargo.class;
  }

  @Override
  public void send(VolumeCargo cargo, Link link) throws IOException {
    HostVolumes.requireValid(cargo.move(), cargo.volumes());
    departures.send(new HostVolumes(engine, calls), cargo, link);
  }

  @Override
  public void receive(VolumeCargo cargo, Link link) throws IOException {
    runExclusively(
        cargo.move(),
        cargo.volumes(),
        host -> {
          arrivals.receive(host, cargo, link);
          return Map.of();
        });
  }

  /** Does not block. Uses a platform thread, as walking a volume would stall virtual threads. */
  public CompletableFuture<AgentAnswer> answer(AgentQuestion.AboutMove question) {
    if (!requestPermits.tryAcquire()) {
      return CompletableFuture.completedFuture(
          new AgentAnswer.Unable(
              "the node is at work on " + MAX_CONCURRENT_REQUESTS + " other orders"));
    }
    return CompletableFuture.supplyAsync(
            () -> execute(question), Thread.ofPlatform().daemon().name("skep-volumes")::start)
        .whenComplete((_, _) -> requestPermits.release());
  }

  /** Turns anonymous volumes into named ones, which a prune skips. Never blocks or fails. */
  public CompletableFuture<Void> protectFromPrune(List<ExpectedVolume> expected) {
    List<String> names = AdoptedVolumes.anonymousNames(expected);
    return names.isEmpty()
        ? CompletableFuture.completedFuture(null)
        : CompletableFuture.runAsync(
            () -> names.forEach(this::protectFromPrune),
            Thread.ofVirtual().name("skep-volumes")::start);
  }

  private void protectFromPrune(String name) {
    try {
      synchronized (renameLock) {
        if (!converted.contains(name)
            && new AdoptedVolumes(new HostVolumes(engine, calls)).convertToNamed(name)) {
          converted.add(name);
        }
      }
    } catch (IOException e) {
      LOG.debug("volume {} stays anonymous: {}", name, e.toString());
    }
  }

  private AgentAnswer execute(AgentQuestion.AboutMove question) {
    try {
      return switch (question) {
        case SurveyVolumes request -> survey(request); // reports sizes, and what mounts them
        case AdoptVolumes request -> // gives received copies their real names
            succeeded(
                runExclusively(
                    request.move(), request.volumes(), host -> activateCopies(host, request)));
        case SetVolumesAside request -> // renames volumes that have moved away
            succeeded(
                runExclusively(request.move(), request.volumes(), host -> setAside(host, request)));
        case DiscardVolumes request -> // cleans up after an aborted move
            succeeded(
                runExclusively(request.move(), request.keep(), host -> discard(host, request)));
        case RemoveCopy request ->
            succeeded(
                runExclusively(
                    "copies", List.of(request.volume()), host -> remove(host, request.volume())));
        case RestoreCopy request -> // renames an old copy back to its volume's name
            succeeded(
                runExclusively(
                    request.token(),
                    List.of(request.copy(), request.volume()),
                    host -> restore(host, request)));
      };
    } catch (StepRefusedException e) {
      return new AgentAnswer.VolumesChanged(String.valueOf(e.getMessage()), Map.of());
    } catch (IOException e) {
      // The message of a FileSystemException can be just a path, so add the type.
      return new AgentAnswer.Unable(
          e instanceof FileSystemException ? e.toString() : String.valueOf(e.getMessage()));
    }
  }

  private static AgentAnswer succeeded(Map<String, String> backups) {
    return new AgentAnswer.VolumesChanged("", backups); // an empty error
  }

  private AgentAnswer survey(SurveyVolumes request) throws IOException {
    HostVolumes host;
    try {
      host = new HostVolumes(engine, calls);
    } catch (IOException e) {
      if (e.getCause() instanceof EngineException cause && cause.isTemporary()) {
        throw e;
      }
      return new AgentAnswer.Surveyed(Surveys.unmovable(request, String.valueOf(e.getMessage())));
    }
    return new AgentAnswer.Surveyed(Surveys.of(host, request));
  }

  private Map<String, String> activateCopies(HostVolumes host, AdoptVolumes request)
      throws IOException {
    synchronized (renameLock) {
      return arrivals.adopt(host, request);
    }
  }

  private Map<String, String> setAside(HostVolumes host, SetVolumesAside request)
      throws IOException {
    synchronized (renameLock) {
      return departures.setAside(host, request);
    }
  }

  private Map<String, String> discard(HostVolumes host, DiscardVolumes request) throws IOException {
    Map<String, String> names;
    synchronized (renameLock) {
      names = arrivals.abandon(host, request);
    }
    new Staging(host, request.move()).delete(); // the directory of the received copies
    return names;
  }

  private Map<String, String> remove(HostVolumes host, String name) throws IOException {
    synchronized (renameLock) {
      host.remove(name);
      return Map.of();
    }
  }

  private Map<String, String> restore(HostVolumes host, RestoreCopy request) throws IOException {
    synchronized (renameLock) {
      Optional<String> backup = host.restore(request.copy(), request.volume(), request.token());
      // The volume is back, so delete the record that it has moved away.
      expectedVolumes.files().movedVolumes().forget(host.volumesRoot(), request.volume());
      return backup.map(name -> Map.of(request.volume(), name)).orElse(Map.of());
    }
  }

  /** A step of a move. Returns the backup volumes that it created, by original name. */
  private interface Step {
    Map<String, String> run(HostVolumes host) throws IOException;
  }

  private Map<String, String> runExclusively(String move, List<String> volumes, Step step)
      throws IOException {
    HostVolumes.requireValid(move, volumes);
    if (!busyMoves.add(move)) {
      throw new IOException(BUSY_MESSAGE);
    }
    try {
      return step.run(new HostVolumes(engine, calls));
    } finally {
      busyMoves.remove(move);
    }
  }
}
