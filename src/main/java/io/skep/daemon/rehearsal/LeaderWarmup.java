package io.skep.daemon.rehearsal;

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
import io.skep.files.Directories;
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
  private static final Duration LED = Duration.ofSeconds(20);
  private static final Duration ANSWER = Duration.ofSeconds(10);
  private static final Duration SETTLING = Duration.ofMillis(200);
  private static final String SERVICES = "/v1.41/services";

  private final Path folder;
  private final ActorSystem<Void> actors;

  private LeaderWarmup(Path folder, Config config) {
    this.folder = folder;
    this.actors =
        ActorSystem.create(
            Behaviors.empty(),
            "skep-warmup",
            ConfigFactory.parseMap(
                    Map.of(
                        "skep.raft-journal.dir",
                        folder.toString(),
                        "skep.raft-journal.node",
                        "warmup",
                        "pekko.persistence.journal.plugin",
                        "skep.raft-journal",
                        "pekko.persistence.snapshot-store.plugin",
                        "skep.raft-snapshots"))
                .withFallback(config));
  }

  /**
   * Runs the warm-up, which takes a few seconds, and cleans up.
   *
   * @param folder is created and deleted
   * @param engineProxy is not used for any request
   * @param writes how many services to create and remove
   * @return how many were created
   * @throws IOException if the directory cannot be written
   */
  static int run(Path folder, Settings settings, SecretBox box, EngineProxy engineProxy, int writes)
      throws IOException, InterruptedException {
    Directories.delete(folder); // left behind if the process ended during a warm-up
    try (LeaderWarmup leaderWarmup = new LeaderWarmup(folder, settings.all())) {
      return leaderWarmup.lead(settings, box, engineProxy, writes);
    } finally {
      Directories.delete(folder);
    }
  }

  private int lead(Settings settings, SecretBox box, EngineProxy engineProxy, int writes)
      throws InterruptedException {
    SwarmJournal journal = RaftJournalExtension.get(actors).journal();
    IdSource ids = new IdSource(new SecureRandom());
    try (ManagerSystem system =
        new ManagerSystem(
            actors,
            "a warm-up",
            journal,
            ViewArchive.NONE,
            events -> {},
            view -> dependencies(settings, journal, box, ids))) {
      system.awaitLed(LED);
      Router.Builder routes = Router.builder();
      FixedSwarm swarm = FixedSwarm.of(system.view(), system.commands(), journal.log(), box, ids);
      SwarmApi.addTo(routes, engineProxy, swarm, settings.keyMemory());
      int made = write(new ForwardedApi(routes.build(), actors), writes);
      awaitNoTasks(system);
      return made;
    }
  }

  /** Waits for the tasks' removal, because stopping the leader mid-plan would log warnings. */
  private static void awaitNoTasks(ManagerSystem system) throws InterruptedException {
    long deadline = System.nanoTime() + ANSWER.toNanos();
    do {
      Thread.sleep(SETTLING);
    } while (!system.view().current().tasks().isEmpty() && System.nanoTime() - deadline < 0);
  }

  /** The leader's dependencies, with no agents to notify. */
  private static TermActors.Dependencies dependencies(
      Settings settings, SwarmJournal journal, SecretBox box, IdSource ids) {
    NodeMonitoring monitoring =
        NodeMonitoring.gossip(Set::of, settings.membership().failureDetector(), new NodeClocks());
    return new TermActors.Dependencies(
        settings.leader(),
        journal,
        new SwarmClock(InstantSource.system(), System::nanoTime),
        ids,
        box,
        term -> Duties.orchestration(term, monitoring, dispatcher -> {}));
  }

  private int write(ForwardedApi api, int writes) throws InterruptedException {
    int made = 0;
    for (int at = 0; at < writes; at++) {
      HttpRequest create =
          HttpRequest.POST(SERVICES + "/create")
              .withEntity(ContentTypes.APPLICATION_JSON, service(at));
      if (status(api, create) == 201) {
        made++;
      }
      status(api, HttpRequest.DELETE(SERVICES + "/warmup-" + at));
    }
    return made;
  }

  private static String service(int at) {
    return """
    {"Name":"warmup-%d","TaskTemplate":{"ContainerSpec":{"Image":"warmup"}},\
    "Mode":{"Replicated":{"Replicas":%d}}}\
    """
        .formatted(at, at % 2);
  }

  private int status(ForwardedApi api, HttpRequest request) throws InterruptedException {
    try {
      HttpResponse answer =
          api.handle(request, Principal.system("warmup"))
              .toCompletableFuture()
              .get(ANSWER.toMillis(), TimeUnit.MILLISECONDS);
      answer.discardEntityBytes(actors);
      return answer.status().intValue();
    } catch (ExecutionException | TimeoutException e) {
      throw new IllegalStateException(request.getUri() + " was not answered", e);
    }
  }

  @Override
  public void close() {
    actors.terminate();
    try {
      actors.getWhenTerminated().toCompletableFuture().get(LED.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      LOG.warn("the warm-up in {} did not end cleanly", folder, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
