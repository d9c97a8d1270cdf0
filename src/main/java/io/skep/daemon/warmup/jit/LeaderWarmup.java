package io.skep.daemon.warmup.jit;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.skep.api.SwarmApi;
import io.skep.api.http.ForwardedApi;
import io.skep.api.http.Router;
import io.skep.api.proxy.EngineProxy;
import io.skep.command.SwarmClock;
import io.skep.daemon.manager.ManagerSystem;
import io.skep.daemon.settings.Settings;
import io.skep.dispatcher.NodeClocks;
import io.skep.dispatcher.NodeMonitoring;
import io.skep.external.files.Directories;
import io.skep.journal.SwarmJournal;
import io.skep.journal.raft.RaftJournalExtension;
import io.skep.leader.Duties;
import io.skep.leader.TermActors;
import io.skep.model.IdSource;
import io.skep.model.Principal;
import io.skep.model.SecretBox;
import io.skep.state.ViewArchive;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a temporary swarm in the background of a follower, to warm up the code that only leaders
 * use. It has its own directory, no ports and no nodes.
 *
 * <p>The JVM runs new code slowly in the interpreter at first. Without a warm-up, the first write
 * after a failover took a second. The real swarm is not affected, and a failed warm-up has no
 * consequences.
 */
final class LeaderWarmup implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderWarmup.class);
  private static final Duration LEADERSHIP_TIMEOUT = Duration.ofSeconds(20);
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  private static final String SERVICES_PATH = "/v1.41/services";

  private final Path directory;
  private final ActorSystem<Void> actors;

  private LeaderWarmup(Path directory, Config config) {
    this.directory = directory;
    this.actors =
        ActorSystem.create(
            Behaviors.empty(),
            "skep-warmup",
            ConfigFactory.parseMap(
                    Map.of(
                        "skep.raft-journal.dir",
                        directory.toString(),
                        "skep.raft-journal.node",
                        "warmup",
                        "pekko.persistence.journal.plugin",
                        "skep.raft-journal",
                        "pekko.persistence.snapshot-store.plugin",
                        "skep.raft-snapshots"))
                .withFallback(config));
  }

  /**
   * Creates and removes {@code writes} services in a few seconds, and returns how many were
   * created. Creates and deletes the directory. No request uses {@code engineProxy}.
   */
  static int run(
      Path directory, Settings settings, SecretBox secretBox, EngineProxy engineProxy, int writes)
      throws IOException, InterruptedException {
    Directories.delete(directory); // left behind if the process ended during a warm-up
    try (LeaderWarmup leaderWarmup = new LeaderWarmup(directory, settings.all())) {
      return leaderWarmup.lead(settings, secretBox, engineProxy, writes);
    } finally {
      Directories.delete(directory);
    }
  }

  private int lead(Settings settings, SecretBox secretBox, EngineProxy engineProxy, int writes)
      throws InterruptedException {
    SwarmJournal journal = RaftJournalExtension.get(actors).journal();
    IdSource ids = new IdSource(new SecureRandom());
    try (ManagerSystem system =
        new ManagerSystem(
            actors,
            "a warm-up",
            journal,
            ViewArchive.NONE, // stores no snapshots of the state
            events -> {},
            view -> dependencies(settings, journal, secretBox, ids))) {
      system.awaitLeadership(LEADERSHIP_TIMEOUT);
      Router.Builder routes = Router.builder();
      FixedSwarm swarm =
          FixedSwarm.of(system.view(), system.commands(), journal.log(), secretBox, ids);
      SwarmApi.addTo(routes, engineProxy, swarm, settings.idempotencyKeyTtl());
      int created = createAndRemoveServices(new ForwardedApi(routes.build(), actors), writes);
      awaitNoTasks(system);
      return created;
    }
  }

  /** Waits for the tasks' removal, because a leader that is stopped before then logs warnings. */
  private static void awaitNoTasks(ManagerSystem system) throws InterruptedException {
    long deadline = System.nanoTime() + REQUEST_TIMEOUT.toNanos();
    do {
      Thread.sleep(POLL_INTERVAL);
    } while (!system.view().current().tasks().isEmpty() && System.nanoTime() - deadline < 0);
  }

  /** The dependencies of a leader that runs only the orchestration loops, and has no nodes. */
  private static TermActors.Dependencies dependencies(
      Settings settings, SwarmJournal journal, SecretBox secretBox, IdSource ids) {
    NodeMonitoring monitoring =
        NodeMonitoring.withGossip(
            Set::of, settings.membership().failureDetector(), new NodeClocks());
    return new TermActors.Dependencies(
        settings.leaderSettings(),
        journal,
        new SwarmClock(InstantSource.system(), System::nanoTime),
        ids,
        secretBox,
        term -> Duties.orchestration(term, monitoring, dispatcher -> {}));
  }

  private int createAndRemoveServices(ForwardedApi api, int writes) throws InterruptedException {
    int created = 0;
    for (int index = 0; index < writes; index++) {
      HttpRequest create =
          HttpRequest.POST(SERVICES_PATH + "/create")
              .withEntity(ContentTypes.APPLICATION_JSON, serviceJson(index));
      if (send(api, create) == 201) {
        created++;
      }
      send(api, HttpRequest.DELETE(SERVICES_PATH + "/warmup-" + index));
    }
    return created;
  }

  private static String serviceJson(int index) {
    return """
    {"Name":"warmup-%d","TaskTemplate":{"ContainerSpec":{"Image":"warmup"}},\
    "Mode":{"Replicated":{"Replicas":%d}}}\
    """
        .formatted(index, index % 2);
  }

  private int send(ForwardedApi api, HttpRequest request) throws InterruptedException {
    try {
      HttpResponse response =
          api.handle(request, Principal.system("warmup"))
              .toCompletableFuture()
              .get(REQUEST_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      response.discardEntityBytes(actors);
      return response.status().intValue();
    } catch (ExecutionException | TimeoutException e) {
      throw new IllegalStateException(request.getUri() + " was not answered", e);
    }
  }

  @Override
  public void close() {
    actors.terminate();
    try {
      actors
          .getWhenTerminated()
          .toCompletableFuture()
          .get(LEADERSHIP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      LOG.warn("the warm-up in {} did not end cleanly", directory, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
