package io.skep.leader.nodework;

import static io.skep.leader.nodework.NodeClient.CANCELLED;
import static io.skep.leader.nodework.NodeClient.NO_ANSWER;

import io.skep.audit.history.DisplayNames;
import io.skep.entity.request.RequestServed;
import io.skep.entity.service.Service;
import io.skep.leader.nodework.NodeClient.Reply;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.model.Sealed;
import io.skep.model.ServiceId;
import io.skep.model.display.PlainText;
import io.skep.model.image.PinnedImage;
import io.skep.model.spec.PullPolicy;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.orchestrator.image.ImageDelivery;
import io.skep.orchestrator.image.ImageDelivery.Route;
import io.skep.orchestrator.image.ImageDelivery.Step;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.Cargo;
import io.skep.protocol.ImageCargo;
import io.skep.protocol.RegistryAuth;
import io.skep.protocol.TransferProgress;
import io.skep.state.Versioned;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Gets images onto nodes, by a pull or by node-to-node transfers that an {@link ImageDelivery}
 * plans. Pinned images (named by ID, in no registry) must be transferred. The {@code job} is the
 * leader's background activity: it gives the swarm's state and Raft term. Blocks. Thread-safe.
 */
record ImageDistributor(NodeJob job, NodeClient nodes) {
  private static final Principal PRINCIPAL = Principal.system("image-sender");
  private static final Duration RETRY_DELAY = Duration.ofSeconds(2);
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(10);

  /** A pull request is repeated after this time, because a restarting daemon loses it. */
  private static final Duration PULL_TIMEOUT = Duration.ofMinutes(1);

  private static final int MAX_PULL_ATTEMPTS = 60;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /** Why a node lacks an image. Permanent if the node tried and failed, not if it was silent. */
  record ImageFailure(String reason, boolean permanent) {}

  /** Ensures that the node has the task's image; returns the failure, or empty on success. */
  Optional<ImageFailure> ensure(
      NodeId node, ServiceId id, TaskSpec task, BooleanSupplier isNeeded) {
    Versioned<Service> service = job.view().service(id).orElse(null);
    String image = Optional.ofNullable(task.containerSpec()).map(ContainerSpec::image).orElse("");
    PinnedImage pinned = PinnedImage.of(image).orElse(null);
    if (service == null) {
      return Optional.of(new ImageFailure("its service was removed", true));
    }
    if (pinned != null) {
      ImageDelivery delivery =
          new ImageDelivery(pinned, List.of(node), ImageDelivery.MinCopies.ONE, List.of());
      String error = run(pinned, delivery, service.desiredIndex(), isNeeded).orElse(CANCELLED);
      // A delivery skips an unavailable node, so success does not prove that the image is there.
      return error.isEmpty() && hasImage(node, pinned)
          ? Optional.empty()
          : Optional.of(new ImageFailure(error.isEmpty() ? NO_ANSWER : error, false));
    }
    RegistryAuth auth = registryAuth(job, service.value());
    boolean mayPull = PullPolicy.of(task).orElse(null) != PullPolicy.NEVER;
    for (int attempt = 1; ; attempt++) {
      Reply<AgentAnswer.Images> images =
          nodes.ask(node, new AgentQuestion.FindImages(List.of(image)), REPLY_TIMEOUT);
      if (images.answer() != null && !images.answer().found().isEmpty()) {
        return Optional.empty();
      }
      if (!mayPull) {
        return Optional.of(
            images.answer() == null
                ? new ImageFailure(images.error(), false)
                : pullFailure(node, image, auth));
      }
      Reply<AgentAnswer.Pulled> pulled =
          nodes.ask(node, new AgentQuestion.PullImage(image, auth), PULL_TIMEOUT, isNeeded);
      if (pulled.answer() != null) { // there(): whether the node has the image
        return pulled.answer().there()
            ? Optional.empty()
            : Optional.of(pullFailure(node, image, auth));
      }
      boolean isPulling = images.answer() != null && pulled.error().equals(NO_ANSWER);
      if (!isPulling || attempt == MAX_PULL_ATTEMPTS) {
        return Optional.of(new ImageFailure(pulled.error(), false));
      }
    }
  }

  private ImageFailure pullFailure(NodeId node, String image, @Nullable RegistryAuth auth) {
    AgentAnswer.RegistrySaid response =
        nodes.ask(node, new AgentQuestion.AskRegistry(image, auth), REPLY_TIMEOUT).answer();
    String reason = response == null || response.error().isEmpty() ? "" : ": " + response.error();
    return new ImageFailure(
        "it cannot pull the image " + image.replaceFirst("@.*", "") + reason, true);
  }

  static @Nullable RegistryAuth registryAuth(NodeJob job, Service service) {
    Sealed sealed = service.registryAuth();
    return sealed == null ? null : new RegistryAuth(job.term().decrypter().decrypt(sealed));
  }

  private boolean hasImage(NodeId node, PinnedImage image) {
    return new AgentAnswer.Pulled(true).equals(keepImageOn(node, image, "").answer());
  }

  /** Asks the node to keep the image if present. A non-empty failure fails tasks that await it. */
  Reply<AgentAnswer.Pulled> keepImageOn(NodeId node, PinnedImage image, String failure) {
    return nodes.ask(node, new AgentQuestion.KeepImage(image, failure), REPLY_TIMEOUT);
  }

  /**
   * Runs a delivery until it finishes or is no longer needed. Returns the error text, "" on
   * success, or an empty Optional if cancelled. {@code causeIndex} is the log index of the causing
   * event.
   */
  Optional<String> run(
      PinnedImage image, ImageDelivery delivery, long causeIndex, BooleanSupplier isNeeded) {
    while (isNeeded.getAsBoolean()) {
      switch (delivery.next(job.view())) {
        case Step.End(String error) -> {
          return Optional.of(error);
        }
        case Step.Pause _ -> job.sleep(RETRY_DELAY);
        case Step.Query(List<NodeId> targets) ->
            job.inParallel(targets, node -> keepImageOn(node, image, ""))
                .forEach(
                    (node, reply) -> {
                      if (reply.answer() != null) {
                        delivery.recordResponse(node, reply.answer().there());
                      } else {
                        delivery.recordNoResponse(node, reply.error(), reply.isWorthRetrying());
                      }
                    });
        case Step.Send(List<Route> routes) ->
            job.inParallel(routes, route -> send(image, route, causeIndex, isNeeded))
                .forEach(
                    (route, outcome) -> {
                      if (outcome.succeeded()) {
                        delivery.recordSuccess(route);
                      } else {
                        delivery.recordFailure(
                            route,
                            PlainText.shortened(PlainText.line(outcome.error()), 500),
                            outcome.failedOn() == null); // transient if neither node is at fault
                      }
                    });
      }
    }
    return Optional.empty();
  }

  /** Transfers the image. If another job is sending it to the same node, waits for that first. */
  private Transfers.Outcome send(
      PinnedImage image, Route route, long causeIndex, BooleanSupplier isNeeded) {
    Cargo cargo = new ImageCargo(image); // what the transfer carries
    TransferProgress.Progress start =
        new TransferProgress.Progress(route.from(), route.to(), cargo, 0, 0);
    boolean hasWaited = false;
    while (!job.progress().begin(start)) {
      if (!isNeeded.getAsBoolean()) {
        return new Transfers.Outcome(0, CANCELLED, null);
      }
      hasWaited = true;
      job.sleep(POLL_INTERVAL);
    }
    try {
      if (hasWaited && hasImage(route.to(), image)) {
        return new Transfers.Outcome(0, "", null);
      }
      Instant startedAt = job.term().clock().instant();
      Transfers.Outcome outcome =
          new Transfers(job, nodes)
              .run(
                  route.from(),
                  route.to(),
                  cargo,
                  (done, total) -> {
                    job.progress()
                        .update(
                            new TransferProgress.Progress(
                                route.from(), route.to(), cargo, done, total));
                    return isNeeded.getAsBoolean();
                  });
      if (outcome.succeeded()) {
        audit(image, route, outcome.sent(), startedAt, causeIndex);
      }
      return outcome;
    } finally {
      job.progress().end(route.to(), cargo);
    }
  }

  /** Audits a successful transfer. Failures are audited with their deployment, update or task. */
  private void audit(
      PinnedImage image, Route route, long bytes, Instant startedAt, long causeIndex) {
    List<String> details =
        List.of(
            "image " + image.name(),
            "from " + new DisplayNames(job.view()).node(route.from()),
            "bytes " + bytes);
    var _ =
        job.term()
            .commandsWithTimeout()
            .idempotentRequest(
                job.term().ids().next() + "-" + route.to().value(),
                new RequestServed(
                    "receive",
                    "image",
                    image.tag(),
                    image.id(),
                    "",
                    "",
                    "",
                    details,
                    route.to().value(),
                    startedAt,
                    200,
                    null),
                meta(causeIndex));
  }

  Meta meta(long causeIndex) {
    return new Meta(job.term().clock().instant(), PRINCIPAL, Cause.event(causeIndex));
  }
}
