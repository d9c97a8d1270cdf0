package io.skep.api.node;

import io.skep.entity.node.Node;
import io.skep.model.NodeId;
import io.skep.model.spec.node.NodeRole;
import io.skep.model.spec.node.NodeSpec;
import io.skep.state.LiveView;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import io.skep.state.ViewListener;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** Waits until a demoted manager has left the Raft group. */
public final class Demotion {
  /** Longer than leaving usually takes. A removal of the node fails if it has not left by then. */
  private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(10);

  private Demotion() {}

  /**
   * Completes when a demoted manager has left the Raft group, or after the timeout, so that a
   * client can demote a manager and remove it right away. Completes immediately for other nodes.
   */
  public static CompletionStage<Void> awaitCompletion(LiveView live, NodeId id) {
    CompletableFuture<Void> completion = new CompletableFuture<>();
    ViewListener listener =
        (view, events) -> {
          if (!isLeaving(view, id)) {
            completion.complete(null);
          }
        };
    if (!isLeaving(live.addListener(listener), id)) {
      completion.complete(null);
    }
    return completion
        .completeOnTimeout(null, LEAVE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .whenComplete((done, failure) -> live.removeListener(listener));
  }

  private static boolean isLeaving(SwarmView view, NodeId id) {
    return view.node(id).map(Versioned::value).filter(Demotion::isLeaving).isPresent();
  }

  private static boolean isLeaving(Node node) {
    NodeSpec spec = node.spec();
    return node.managerStatus() != null && !NodeRole.MANAGER.is(spec.role());
  }
}
