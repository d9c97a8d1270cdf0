package io.skep.leader;

import io.skep.entity.service.Service;
import io.skep.model.EntityKind;
import io.skep.model.Feature;
import io.skep.model.NodeId;
import io.skep.model.Sealed;
import io.skep.model.ServiceId;
import io.skep.orchestrator.NextImage;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.AgentQuestions;
import io.skep.protocol.RegistryAuth;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import io.skep.state.ViewListener;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Has nodes pull the {@link NextImage} of an update before it is their turn, during one term. A
 * service has a thread until its nodes have been asked. Nothing depends on the result, as each task
 * still pulls for itself. Thread-safe.
 */
final class PullsAhead implements ViewListener {
  /** How many nodes pull for one service at a time, which spares the registry. */
  private static final int AT_ONCE = 16;

  /** After this time the next nodes are asked; a slow pull goes on. */
  private static final Duration ANSWER = Duration.ofMinutes(2);

  private static final Duration PAUSE = Duration.ofSeconds(2);

  /** Enough for nodes to connect to a new leader. */
  private static final int ATTEMPTS = 15;

  private final Term term;
  private final AgentQuestions agents;
  private final Consumer<Throwable> failed;
  private final Map<ServiceId, Long> revisions = new ConcurrentHashMap<>();
  private volatile boolean ended;

  private PullsAhead(Term term, AgentQuestions agents, Consumer<Throwable> failed) {
    this.term = term;
    this.agents = agents;
    this.failed = failed;
  }

  /** Starts with the updates that are under way, and returns what ends the work. */
  static Runnable lead(Term term, AgentQuestions agents, Consumer<Throwable> failed) {
    PullsAhead pulls = new PullsAhead(term, agents, failed);
    SwarmView view = term.view().listen(pulls);
    view.services().keySet().forEach(service -> pulls.look(view, service));
    return () -> {
      pulls.ended = true;
      term.view().unlisten(pulls);
    };
  }

  @Override
  public void changed(SwarmView view, List<LoggedEvent> events) {
    for (LoggedEvent event : events) {
      if (event.kind() == EntityKind.SERVICE) {
        look(view, new ServiceId(event.id()));
      }
    }
  }

  private void look(SwarmView view, ServiceId id) {
    Service service = view.service(id).map(Versioned::value).orElse(null);
    if (service == null
        || service.hasSettled()
        || service.hasPaused()
        || !view.allows(Feature.PULLS_AHEAD)) {
      revisions.remove(id);
    } else if (!Objects.equals(revisions.put(id, service.revision()), service.revision())) {
      Thread.ofVirtual()
          .name("pulls-ahead")
          .uncaughtExceptionHandler((thread, why) -> failed.accept(why))
          .start(() -> pull(id, service));
    }
  }

  private void pull(ServiceId id, Service service) {
    Sealed sealed = service.registryAuth();
    Map<NodeId, Integer> attempts = new HashMap<>();
    while (!ended) {
      SwarmView view = term.view().current();
      NextImage next =
          view.service(id)
              .filter(now -> now.value().revision() == service.revision())
              .flatMap(_ -> NextImage.of(view, id))
              .orElse(null);
      if (next == null) {
        return;
      }
      RegistryAuth auth = sealed == null ? null : new RegistryAuth(term.decrypter().open(sealed));
      List<NodeId> due =
          next.nodes().stream()
              .filter(node -> attempts.getOrDefault(node, 0) < ATTEMPTS)
              .sorted(Comparator.comparing(node -> attempts.getOrDefault(node, 0)))
              .limit(AT_ONCE)
              .toList();
      if (!ask(due, new AgentQuestion.PullImage(next.image(), auth), attempts)) {
        return;
      }
    }
  }

  /** Returns whether to go on: not if there is nobody to ask, or if all have failed to pull. */
  private boolean ask(List<NodeId> nodes, AgentQuestion question, Map<NodeId, Integer> attempts) {
    Map<NodeId, CompletionStage<Optional<AgentAnswer>>> asked = new HashMap<>();
    nodes.forEach(node -> asked.put(node, agents.ask(node, question, ANSWER)));
    int failures = 0;
    boolean absent = false;
    for (Map.Entry<NodeId, CompletionStage<Optional<AgentAnswer>>> each : asked.entrySet()) {
      AgentAnswer answer = each.getValue().toCompletableFuture().join().orElse(null);
      boolean unable = answer instanceof AgentAnswer.Unable;
      attempts.merge(each.getKey(), unable ? 1 : ATTEMPTS, Integer::sum);
      absent |= unable;
      failures += answer instanceof AgentAnswer.Pulled(boolean there) && !there ? 1 : 0;
    }
    LockSupport.parkNanos(absent ? PAUSE.toNanos() : 0);
    return failures < nodes.size();
  }
}
