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
  public static final int HELD = 404;

  public static final int MOST_IMAGES = 200;

  /** The node's images, and how many distinct images to keep for each service. */
  public record Question(List<LocalImage> images, int keep) {}

  /** The IDs of the images that the node must keep. */
  public record Needed(List<String> ids) {}

  private final LiveView view;
  private final SwarmJournal journal;
  private final NeededImages needed;
  private final Executor readers;

  public NeededImagesRoute(LiveView view, SwarmJournal journal, Executor readers) {
    this.view = view;
    this.journal = journal;
    this.needed = new NeededImages(new EventHistory(journal.log())::eventsOf);
    this.readers = readers;
  }

  public ControlRoutes routes() {
    return ControlRoutes.none()
        .with(
            "POST",
            PATH,
            Access.MEMBER,
            request -> request.json(Question.class).thenCompose(this::whenCurrent));
  }

  /** Confirms leadership with a quorum first, because a deposed leader may miss new services. */
  private CompletionStage<HttpResponse> whenCurrent(Question question) {
    if (question.images().size() > MOST_IMAGES
        || question.keep() < 1
        || question.keep() > CleanupRule.MOST_KEPT) {
      throw new ControlException(
          400,
          "%d images, keep %d (expected: at most %d, and 1 to %d)"
              .formatted(
                  question.images().size(), question.keep(), MOST_IMAGES, CleanupRule.MOST_KEPT));
    }
    return journal
        .lengthIfLeading()
        .thenCompose(
            length ->
                view.reached(
                    length.orElseThrow(
                        () ->
                            new ControlException(
                                ForwardedRequest.NOT_HERE, "this manager does not lead"))))
        .thenApplyAsync(_ -> answer(view.current(), question), readers);
  }

  private HttpResponse answer(SwarmView now, Question question) {
    if (!now.allows(Feature.IMAGE_CLEANUP)) {
      return ControlJson.refusal(HELD, "the upgrade is not finished");
    }
    Set<String> references = needed.in(now, question.keep());
    return ControlJson.ok(
        new Needed(
            question.images().stream()
                .filter(image -> references.stream().anyMatch(image::answersTo))
                .map(LocalImage::id)
                .toList()));
  }
}
