package io.skep.api.deploy;

import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.Gate;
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
  interface Rule {
    Draft apply(ActiveSwarm swarm, SwarmView view, Optional<StackImages> images, Meta meta);
  }

  private final Rule rule;
  private final @Nullable StackImages images;
  private @Nullable Draft cached;
  private long cachedAtIndex;

  Drafter(@Nullable StackImages images, Rule rule) {
    this.images = images;
    this.rule = rule;
  }

  /** Empty unless the request has a valid Compose model. */
  public Optional<StackImages> images() {
    return Optional.ofNullable(images);
  }

  /**
   * Asks nodes and registries which images they have. A dry run that accepts stale data skips that,
   * because it must work without a leader.
   */
  public CompletionStage<Drafter> withImageSurvey(ActiveSwarm swarm, ApiRequest request) {
    return images == null || (request.isDryRun() && Gate.acceptsStale(request.headers()))
        ? CompletableFuture.completedStage(this)
        : new ImageSurvey(swarm, request.principal())
            .complete(images)
            .thenApply(surveyed -> new Drafter(surveyed, rule));
  }

  /** Returns the draft for this state of the swarm. May block. */
  public synchronized Draft draft(ActiveSwarm swarm, SwarmView view, Meta meta) {
    if (cached == null || cachedAtIndex != view.index()) {
      cached = rule.apply(swarm, view, images(), meta);
      cachedAtIndex = view.index();
    }
    return cached;
  }
}
