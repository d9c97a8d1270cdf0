package io.skep.leader.nodework;

import io.skep.entity.service.Service;
import io.skep.model.EntityKind;
import io.skep.model.Feature;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.orchestrator.NextImage;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Makes nodes pull the new image of a rolling update before their tasks are replaced. Nothing
 * depends on the result, because each task still pulls its own image. Thread-safe.
 */
public final class ImagePrefetcher implements NodeWork<ImagePrefetcher.Update> {
  /** Limits how many nodes pull for one service at a time, to spare the registry. */
  private static final int MAX_CONCURRENT_PULLS = 16;

  /** After this time the next nodes are asked, while a slow pull continues. */
  private static final Duration ANSWER_TIMEOUT = Duration.ofMinutes(2);

  public record Update(ServiceId service, long revision) {}

  /** Per service, the revision of the running update for which a job has been started. */
  private final Map<ServiceId, Long> startedRevisions = new ConcurrentHashMap<>();

  @Override
  public Feature requiredFeature() {
    return Feature.PULLS_AHEAD;
  }

  @Override
  public Stream<Update> pendingJobs(SwarmView view) {
    return view.services().keySet().stream().flatMap(id -> newUpdate(view, id));
  }

  @Override
  public Stream<Update> affectedJobs(SwarmView view, List<LoggedEvent> events) {
    return events.stream()
        .filter(event -> event.kind() == EntityKind.SERVICE)
        .flatMap(event -> newUpdate(view, new ServiceId(event.id())));
  }

  private Stream<Update> newUpdate(SwarmView view, ServiceId id) {
    Service service = view.service(id).map(Versioned::value).orElse(null);
    if (service == null
        || service.hasNoOpenUpdate() // open: under way or paused
        || service.hasPausedUpdate()
        || !view.supports(requiredFeature())) {
      startedRevisions.remove(id);
      return Stream.empty();
    }
    return Objects.equals(startedRevisions.put(id, service.revision()), service.revision())
        ? Stream.empty()
        : Stream.of(new Update(id, service.revision()));
  }

  /** Returns when all nodes have been asked, or when every node of a batch failed to pull. */
  @Override
  public void run(Update update, NodeJob job) {
    NodeClient client = job.newClient();
    Set<NodeId> done = new HashSet<>();
    while (!job.isStopped()) {
      SwarmView view = job.view();
      Service service = view.service(update.service()).map(Versioned::value).orElse(null);
      NextImage next = NextImage.of(view, update.service()).orElse(null);
      if (service == null || service.revision() != update.revision() || next == null) {
        return;
      }
      var pull =
          new AgentQuestion.PullImage(next.image(), ImageDistributor.registryAuth(job, service));
      List<NodeId> batch =
          next.nodes().stream()
              .filter(node -> !done.contains(node))
              .sorted(Comparator.comparing(node -> client.silentFor(node).isPositive()))
              .limit(MAX_CONCURRENT_PULLS)
              .toList();
      var replies = job.inParallel(batch, node -> client.ask(node, pull, ANSWER_TIMEOUT));
      if (replies.values().stream()
          .allMatch(it -> new AgentAnswer.Pulled(false).equals(it.answer()))) {
        return;
      }
      replies.forEach(
          (node, reply) -> {
            if (!reply.isWorthRetrying()) {
              done.add(node);
            }
          });
      if (!done.containsAll(batch)) {
        job.sleep(NodeClient.RETRY_INTERVAL);
      }
    }
  }
}
