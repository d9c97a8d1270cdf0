package io.skep.api.control;

import io.skep.access.Access;
import io.skep.api.forwarding.ForwardedRequest;
import io.skep.audit.history.EventHistory;
import io.skep.audit.history.NeededImages;
import io.skep.journal.SwarmJournal;
import io.skep.model.Feature;
import io.skep.model.image.CleanupRule;
import io.skep.model.image.LocalImage;
import io.skep.state.LiveView;
import io.skep.state.SwarmView;
import io.skep.transport.ControlException;
import io.skep.transport.ControlJson;
import io.skep.transport.ControlRoutes;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** The route by which a node with a full disk asks the leader which images it must keep. */
public final class NeededImagesRoute {
  public static final String PATH = "/control/v1/needed-images";

  /** The status until an upgrade enables image cleanup; older managers also respond with 404. */
  public static final int NOT_YET_SUPPORTED = 404;

  public static final int MAX_IMAGES = 200;

  /** The node's images, and how many distinct images to keep for each service. */
  public record Question(List<LocalImage> images, int keep) {}

  /** The IDs of the images that the node must keep. */
  public record Needed(List<String> ids) {}

  private final LiveView view;
  private final SwarmJournal journal;
  private final NeededImages neededImages;
  private final Executor blockingExecutor;

  public NeededImagesRoute(LiveView view, SwarmJournal journal, Executor blockingExecutor) {
    this.view = view;
    this.journal = journal;
    this.neededImages = new NeededImages(new EventHistory(journal.log())::eventsOf);
    this.blockingExecutor = blockingExecutor;
  }

  public ControlRoutes routes() {
    return ControlRoutes.none()
        .with(
            "POST",
            PATH,
            Access.MEMBER,
            request -> request.json(Question.class).thenCompose(this::respondIfLeading));
  }

  /** Confirms leadership with a quorum first, because a deposed leader may miss new services. */
  private CompletionStage<HttpResponse> respondIfLeading(Question query) {
    if (query.images().size() > MAX_IMAGES
        || query.keep() < 1
        || query.keep() > CleanupRule.MAX_KEPT_IMAGES) {
      throw new ControlException(
          400,
          "%d images, keep %d (expected: at most %d, and 1 to %d)"
              .formatted(
                  query.images().size(), query.keep(), MAX_IMAGES, CleanupRule.MAX_KEPT_IMAGES));
    }
    return journal
        .lastIndexIfLeader()
        .thenCompose(
            lastIndex ->
                view.whenReached(
                    lastIndex.orElseThrow(
                        () ->
                            new ControlException(
                                ForwardedRequest.NOT_LEADER, "this manager does not lead"))))
        .thenApplyAsync(_ -> respond(view.current(), query), blockingExecutor);
  }

  private HttpResponse respond(SwarmView current, Question query) {
    if (!current.supports(Feature.IMAGE_CLEANUP)) {
      return ControlJson.error(NOT_YET_SUPPORTED, "the upgrade is not finished");
    }
    Set<String> references = neededImages.find(current, query.keep());
    return ControlJson.ok(
        new Needed(
            query.images().stream()
                .filter(image -> references.stream().anyMatch(image::matchesReference))
                .map(LocalImage::id)
                .toList()));
  }
}
