package io.skep.leader.nodework;

import io.skep.entity.node.NodeEvent;
import io.skep.entity.service.ServiceEvent;
import io.skep.model.Feature;
import io.skep.model.image.PinnedImage;
import io.skep.orchestrator.image.ImageNeed;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Keeps a copy of each pinned image (named by ID, in no registry) on two nodes. A single job
 * handles the images one by one, because nothing waits for these copies.
 */
public final class ImageReplicator implements NodeWork<String> {
  private static final String JOB_KEY = "all";

  /** Lets changes accumulate, and gives nodes time to connect to a new leader. */
  private static final Duration START_DELAY = Duration.ofSeconds(10);

  @Override
  public Feature requiredFeature() {
    return Feature.IMAGE_SENDING;
  }

  @Override
  public Stream<String> pendingJobs(SwarmView view) {
    return Stream.of(JOB_KEY);
  }

  @Override
  public Stream<String> affectedJobs(SwarmView view, List<LoggedEvent> events) {
    return events.stream().anyMatch(ImageReplicator::mayNeedCopy)
        ? pendingJobs(view)
        : Stream.empty();
  }

  private static boolean mayNeedCopy(LoggedEvent event) {
    return switch (event.recorded().event()) {
      case NodeEvent.NodeStatusChanged _, NodeEvent.NodeRemoved _ -> true;
      case ServiceEvent.ServiceCreated it -> PinnedImage.of(it.spec().image()).isPresent();
      default -> false;
    };
  }

  @Override
  public void run(String key, NodeJob job) {
    job.sleep(START_DELAY);
    job.awaitChange(Duration.ZERO); // Clears the signal: this run covers those changes.
    SwarmView view = job.view();
    Set<PinnedImage> seen = new HashSet<>();
    view.services().keySet().stream()
        .flatMap(id -> ImageNeed.ofServiceImages(view, id))
        .filter(need -> seen.add(need.image()))
        .forEach(need -> ImageSender.deliver(need, job));
  }
}
