package io.skep.agent.move;

import io.skep.agent.data.NodeData;
import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineCalls;
import io.skep.agent.engine.EngineException;
import io.skep.agent.transfer.Carrier;
import io.skep.agent.transfer.Link;
import io.skep.files.Directories;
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
 * A node's entry point for moving local volumes between nodes: executes the leader's requests, and
 * sends and receives the files. Thread-safe.
 */
public final class VolumeMoves implements Carrier<VolumeCargo> {
  private static final Logger LOG = LoggerFactory.getLogger(VolumeMoves.class);
  private static final int MOST_ORDERS = 16;
  private static final String BUSY = "the node is still at work on an earlier step of the move";

  private final Engine engine;
  private final EngineCalls calls;
  private final NodeData data;
  private final Departures departures;
  private final Arrivals arrivals;
  private final Semaphore orders = new Semaphore(MOST_ORDERS);

  /** The IDs of the moves that a thread is working on. */
  private final Set<String> busy = ConcurrentHashMap.newKeySet();

  /** Held while volumes are renamed, because two moves can involve the same volume. */
  private final Object naming = new Object();

  /** Anonymous volumes that were already converted to named ones; guarded by {@link #naming}. */
  private final Set<String> namedAlready = new HashSet<>();

  /** Keeps the ledger and scratch files in {@code folder}, which is created on first use. */
  public VolumeMoves(Engine engine, EngineCalls calls, Path folder) {
    this.engine = engine;
    this.calls = calls;
    MoveLedger ledger = new MoveLedger(folder.resolve("ledger.json"));
    this.data = new NodeData(engine, Directories.parent(folder));
    this.departures = new Departures(ledger, data.files());
    this.arrivals = new Arrivals(ledger, data.files().movedAway());
  }

  /** Returns the state of the volumes on this node that the swarm keeps records of. */
  public NodeData data() {
    return data;
  }

  @Override
  public Class<VolumeCargo> kind() {
    return VolumeCargo.class;
  }

  @Override
  public void send(VolumeCargo cargo, Link link) throws IOException {
    HostVolumes.requireValid(cargo.move(), cargo.volumes());
    departures.send(new HostVolumes(engine, calls), cargo, link);
  }

  @Override
  public void receive(VolumeCargo cargo, Link link) throws IOException {
    alone(
        cargo.move(),
        cargo.volumes(),
        host -> {
          arrivals.receive(host, cargo, link);
          return Map.of();
        });
  }

  /** Does not block. Uses a platform thread, as walking a volume would stall virtual threads. */
  public CompletableFuture<AgentAnswer> answer(AgentQuestion.AboutMove question) {
    if (!orders.tryAcquire()) {
      return CompletableFuture.completedFuture(
          new AgentAnswer.Unable("the node is at work on " + MOST_ORDERS + " other orders"));
    }
    return CompletableFuture.supplyAsync(
            () -> answerNow(question), Thread.ofPlatform().daemon().name("skep-volumes")::start)
        .whenComplete((_, _) -> orders.release());
  }

  /** Protects the services' anonymous volumes from a prune. Does not block, and never fails. */
  public CompletableFuture<Void> keepAdopted(List<ExpectedVolume> expected) {
    List<String> names = AdoptedVolumes.among(expected);
    return names.isEmpty()
        ? CompletableFuture.completedFuture(null)
        : CompletableFuture.runAsync(
            () -> names.forEach(this::keepAdopted), Thread.ofVirtual().name("skep-volumes")::start);
  }

  private void keepAdopted(String name) {
    try {
      synchronized (naming) {
        if (!namedAlready.contains(name)
            && new AdoptedVolumes(new HostVolumes(engine, calls)).rename(name)) {
          namedAlready.add(name);
        }
      }
    } catch (IOException e) {
      LOG.debug("volume {} stays anonymous: {}", name, e.toString());
    }
  }

  private AgentAnswer answerNow(AgentQuestion.AboutMove question) {
    try {
      return switch (question) {
        case SurveyVolumes asked -> survey(asked);
        case AdoptVolumes order ->
            changed(alone(order.move(), order.volumes(), host -> adopt(host, order)));
        case SetVolumesAside order ->
            changed(alone(order.move(), order.volumes(), host -> setAside(host, order)));
        case DiscardVolumes order ->
            changed(alone(order.move(), order.keep(), host -> discard(host, order)));
        case RemoveCopy order ->
            changed(alone("copies", List.of(order.volume()), host -> remove(host, order.volume())));
        case RestoreCopy order ->
            changed(
                alone(
                    order.token(),
                    List.of(order.copy(), order.volume()),
                    host -> restore(host, order)));
      };
    } catch (Refusal e) {
      return new AgentAnswer.VolumesChanged(String.valueOf(e.getMessage()), Map.of());
    } catch (IOException e) {
      // The message of a FileSystemException can be just a path, so add the type.
      return new AgentAnswer.Unable(
          e instanceof FileSystemException ? e.toString() : String.valueOf(e.getMessage()));
    }
  }

  private static AgentAnswer changed(Map<String, String> setAside) {
    return new AgentAnswer.VolumesChanged("", setAside);
  }

  private AgentAnswer survey(SurveyVolumes asked) throws IOException {
    HostVolumes host;
    try {
      host = new HostVolumes(engine, calls);
    } catch (IOException e) {
      if (e.getCause() instanceof EngineException cause && cause.isTemporary()) {
        throw e;
      }
      return new AgentAnswer.Surveyed(Surveys.obstructed(asked, String.valueOf(e.getMessage())));
    }
    return new AgentAnswer.Surveyed(Surveys.of(host, asked));
  }

  private Map<String, String> adopt(HostVolumes host, AdoptVolumes order) throws IOException {
    synchronized (naming) {
      return arrivals.adopt(host, order);
    }
  }

  private Map<String, String> setAside(HostVolumes host, SetVolumesAside order) throws IOException {
    synchronized (naming) {
      return departures.setAside(host, order);
    }
  }

  private Map<String, String> discard(HostVolumes host, DiscardVolumes order) throws IOException {
    Map<String, String> names;
    synchronized (naming) {
      names = arrivals.abandon(host, order);
    }
    new Staging(host, order.move()).delete();
    return names;
  }

  private Map<String, String> remove(HostVolumes host, String name) throws IOException {
    synchronized (naming) {
      host.remove(name);
      return Map.of();
    }
  }

  private Map<String, String> restore(HostVolumes host, RestoreCopy order) throws IOException {
    synchronized (naming) {
      Optional<String> aside = host.restore(order.copy(), order.volume(), order.token());
      data.files().movedAway().forget(host.folder(), order.volume());
      return aside.map(name -> Map.of(order.volume(), name)).orElse(Map.of());
    }
  }

  /** A step of a move. Returns the backup volumes that it created, by original name. */
  private interface Work {
    Map<String, String> on(HostVolumes host) throws IOException;
  }

  private Map<String, String> alone(String move, List<String> volumes, Work work)
      throws IOException {
    HostVolumes.requireValid(move, volumes);
    if (!busy.add(move)) {
      throw new IOException(BUSY);
    }
    try {
      return work.on(new HostVolumes(engine, calls));
    } finally {
      busy.remove(move);
    }
  }
}
