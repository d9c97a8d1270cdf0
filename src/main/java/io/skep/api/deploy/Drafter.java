package io.skep.api.deploy;

import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.ApiRequest;
import io.skep.model.Meta;
import io.skep.orchestrator.deploy.draft.Draft;
import io.skep.orchestrator.deploy.draft.StackImages;
import io.skep.state.SwarmView;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A parsed request for a deployment, which yields its draft: the changes that it would make.
 *
 * <p>The access filter needs the draft to authorize the request, and attaches this object to it. A
 * handler in the same daemon therefore neither converts the Compose model nor asks for its images
 * again, and drafts again only if the swarm has changed. Thread-safe.
 */
public final class Drafter implements ApiRequest.Attachment {
  interface DraftFunction {
    Draft apply(ActiveSwarm swarm, SwarmView view, Optional<StackImages> images, Meta meta);
  }

  private final DraftFunction drafting;
  private final @Nullable StackImages images;
  private @Nullable Draft cached;
  private long cachedAtIndex;

  Drafter(@Nullable StackImages images, DraftFunction drafting) {
    this.images = images;
    this.drafting = drafting;
  }

  /** The choice of each service's image; empty unless the request has a valid Compose model. */
  public Optional<StackImages> images() {
    return Optional.ofNullable(images);
  }

  /**
   * Asks nodes and registries which images they have. A dry run that accepts stale data skips that,
   * because it must work without a leader.
   */
  public CompletionStage<Drafter> withImageSurvey(ActiveSwarm swarm, ApiRequest request) {
    return images == null || (request.isDryRun() && ManagerGate.acceptsStale(request.headers()))
        ? CompletableFuture.completedStage(this)
        : new ImageSurvey(swarm, request.principal())
            .survey(images)
            .thenApply(surveyed -> new Drafter(surveyed, drafting));
  }

  /** Returns the draft for this state of the swarm. May block. */
  public synchronized Draft draft(ActiveSwarm swarm, SwarmView view, Meta meta) {
    if (cached == null || cachedAtIndex != view.index()) {
      cached = drafting.apply(swarm, view, images(), meta);
      cachedAtIndex = view.index();
    }
    return cached;
  }
}
