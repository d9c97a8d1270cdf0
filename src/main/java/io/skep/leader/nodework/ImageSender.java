package io.skep.leader.nodework;

import io.skep.leader.term.Term;
import io.skep.model.Feature;
import io.skep.model.Meta;
import io.skep.orchestrator.ForecastBudget;
import io.skep.orchestrator.image.ImageDeliveries;
import io.skep.orchestrator.image.ImageNeed;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies images that no registry has from node to node. Each job serves one {@link ImageNeed}: a
 * deployment, update or tasks that wait for such an image, or a service that needs a second copy.
 */
public final class ImageSender implements NodeWork<ImageNeed> {
  private static final Logger LOG = LoggerFactory.getLogger(ImageSender.class);
  // A forecast predicts the nodes of an update's new tasks.
  private static final Duration FORECAST_TIMEOUT = Duration.ofSeconds(10);

  @Override
  public Feature requiredFeature() {
    return Feature.IMAGE_SENDING;
  }

  @Override
  public Stream<ImageNeed> pendingJobs(SwarmView view) {
    return ImageNeed.all(view);
  }

  @Override
  public Stream<ImageNeed> affectedJobs(SwarmView view, List<LoggedEvent> events) {
    return events.stream().flatMap(event -> ImageNeed.createdBy(view, event));
  }

  @Override
  public void run(ImageNeed need, NodeJob job) {
    while (isStillNeeded(need, job)) {
      deliver(need, job);
      if (isStillNeeded(need, job)) {
        job.sleep(NodeClient.RETRY_INTERVAL);
      }
    }
  }

  private static boolean isStillNeeded(ImageNeed need, NodeJob job) {
    return !job.isStopped() && need.causeIndex(job.view()).isPresent();
  }

  /** Runs one delivery, unless the need is gone (has no causing event), and records the outcome. */
  static void deliver(ImageNeed need, NodeJob job) {
    SwarmView view = job.view();
    long startNanos = job.nanoTime();
    ForecastBudget budget =
        new ForecastBudget(
            job.term().limits(), () -> job.nanoTime() - startNanos < FORECAST_TIMEOUT.toNanos());
    ImageDistributor distributor = new ImageDistributor(job, job.newClient());
    need.causeIndex(view)
        .ifPresent(
            cause ->
                distributor
                    .run(
                        need.image(),
                        ImageDeliveries.of(need, view, job.term().clock().instant(), budget),
                        cause,
                        () -> isStillNeeded(need, job))
                    .ifPresent(
                        error -> recordOutcome(distributor, need, error, distributor.meta(cause))));
  }

  /** Records the outcome ("" is success). If recording fails, the delivery runs again. */
  private static void recordOutcome(
      ImageDistributor distributor, ImageNeed need, String error, Meta meta) {
    NodeJob job = distributor.job();
    Term term = job.term(); // the leader's context for its Raft term
    switch (need) {
      case ImageNeed.OfDeployment it ->
          job.join(term.commandsWithTimeout().deployment(it.id(), it.resultCommand(error), meta));
      case ImageNeed.OfUpdate it ->
          it.imageWait(job.view())
              .map(
                  wait ->
                      error.isEmpty()
                          ? wait.resumeCommand()
                          : wait.failureCommand(error, meta.time(), term.limits()))
              .ifPresent(
                  planned ->
                      job.join(
                          term.commandsWithTimeout()
                              .service(planned.id(), planned.command(), meta)));
      case ImageNeed.OfTasks it -> {
        var _ =
            distributor.keepImageOn(
                it.node(), it.image(), error); // An error fails the waiting tasks.
      }
      case ImageNeed.OfService _ -> {
        if (!error.isEmpty()) {
          LOG.debug("no second copy is made: {}", error);
        }
      }
    }
  }
}
