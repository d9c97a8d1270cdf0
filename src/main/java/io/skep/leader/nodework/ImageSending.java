package io.skep.leader.nodework;

import static io.skep.leader.nodework.NodeQuestions.CALLED_OFF;
import static io.skep.leader.nodework.NodeQuestions.NO_ANSWER;

import io.skep.audit.history.DisplayNames;
import io.skep.entity.request.RequestServed;
import io.skep.entity.service.Service;
import io.skep.leader.nodework.NodeQuestions.Reply;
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
import io.skep.orchestrator.image.ImageDelivery.Step;
import io.skep.orchestrator.image.ImageDelivery.Way;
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
 * plans. Pinned images (named by ID, in no registry) must be transferred. Blocks. Thread-safe.
 */
record ImageSending(NodeJob job, NodeQuestions nodes) {
  private static final Principal PRINCIPAL = Principal.system("image-sender");
  private static final Duration PAUSE = Duration.ofSeconds(2);

  private static final Duration ANSWER = Duration.ofSeconds(10);

  /** A pull request is repeated after this time, because a restarting daemon loses it. */
  private static final Duration PULL_TIMEOUT = Duration.ofMinutes(1);

  private static final int MAX_PULL_QUESTIONS = 60;
  private static final Duration LOOK = Duration.ofMillis(100);

  /**
   * Why a node does not have an image.
   *
   * @param lasting true if the node tried and failed; false if its daemon may only be restarting
   */
  record Lack(String why, boolean lasting) {}

  /** Ensures that the node has the task's image; returns the failure, or empty on success. */
  Optional<Lack> ensure(NodeId node, ServiceId id, TaskSpec task, BooleanSupplier wanted) {
    Versioned<Service> service = job.view().service(id).orElse(null);
    String image = Optional.ofNullable(task.containerSpec()).map(ContainerSpec::image).orElse("");
    PinnedImage pinned = PinnedImage.of(image).orElse(null);
    if (service == null) {
      return Optional.of(new Lack("its service was removed", true));
    }
    if (pinned != null) {
      ImageDelivery delivery =
          new ImageDelivery(pinned, List.of(node), ImageDelivery.Copies.ONE, List.of());
      String error = run(pinned, delivery, service.desiredIndex(), wanted).orElse(CALLED_OFF);
      // A delivery skips an unavailable node, so success does not prove that the image is there.
      return error.isEmpty() && has(node, pinned)
          ? Optional.empty()
          : Optional.of(new Lack(error.isEmpty() ? NO_ANSWER : error, false));
    }
    RegistryAuth auth = registryAuth(job, service.value());
    boolean mayPull = PullPolicy.of(task).orElse(null) != PullPolicy.NEVER;
    for (int asked = 1; ; asked++) {
      Reply<AgentAnswer.Images> images =
          nodes.ask(node, new AgentQuestion.FindImages(List.of(image)), ANSWER);
      if (images.answer() != null && !images.answer().found().isEmpty()) {
        return Optional.empty();
      }
      if (!mayPull) {
        return Optional.of(
            images.answer() == null
                ? new Lack(images.error(), false)
                : cannotPull(node, image, auth));
      }
      Reply<AgentAnswer.Pulled> pulled =
          nodes.ask(node, new AgentQuestion.PullImage(image, auth), PULL_TIMEOUT, wanted);
      if (pulled.answer() != null) {
        return pulled.answer().there()
            ? Optional.empty()
            : Optional.of(cannotPull(node, image, auth));
      }
      boolean isPulling = images.answer() != null && pulled.error().equals(NO_ANSWER);
      if (!isPulling || asked == MAX_PULL_QUESTIONS) {
        return Optional.of(new Lack(pulled.error(), false));
      }
    }
  }

  private Lack cannotPull(NodeId node, String image, @Nullable RegistryAuth auth) {
    AgentAnswer.RegistrySaid said =
        nodes.ask(node, new AgentQuestion.AskRegistry(image, auth), ANSWER).answer();
    String reason = said == null || said.error().isEmpty() ? "" : ": " + said.error();
    return new Lack("it cannot pull the image " + image.replaceFirst("@.*", "") + reason, true);
  }

  static @Nullable RegistryAuth registryAuth(NodeJob job, Service service) {
    Sealed sealed = service.registryAuth();
    return sealed == null ? null : new RegistryAuth(job.term().decrypter().open(sealed));
  }

  private boolean has(NodeId node, PinnedImage image) {
    return new AgentAnswer.Pulled(true).equals(keep(node, image, "").answer());
  }

  /** Asks the node to retain the image if it has it. A failure text fails the waiting tasks. */
  Reply<AgentAnswer.Pulled> keep(NodeId node, PinnedImage image, String failure) {
    return nodes.ask(node, new AgentQuestion.KeepImage(image, failure), ANSWER);
  }

  /**
   * Runs a delivery until it finishes or is no longer needed.
   *
   * @param cause the log index of the event that caused the delivery
   * @return the error text, "" on success, or an empty Optional if the delivery was cancelled
   */
  Optional<String> run(
      PinnedImage image, ImageDelivery delivery, long cause, BooleanSupplier wanted) {
    while (wanted.getAsBoolean()) {
      switch (delivery.next(job.view())) {
        case Step.End(String error) -> {
          return Optional.of(error);
        }
        case Step.Pause _ -> job.sleep(PAUSE);
        case Step.Ask(List<NodeId> asked) ->
            job.inParallel(asked, node -> keep(node, image, ""))
                .forEach(
                    (node, reply) -> {
                      if (reply.answer() != null) {
                        delivery.answered(node, reply.answer().there());
                      } else {
                        delivery.silent(node, reply.error(), reply.isWorthRetrying());
                      }
                    });
        case Step.Send(List<Way> ways) ->
            job.inParallel(ways, way -> send(image, way, cause, wanted))
                .forEach(
                    (way, outcome) -> {
                      if (outcome.succeeded()) {
                        delivery.sent(way);
                      } else {
                        delivery.failed(
                            way,
                            PlainText.shortened(PlainText.line(outcome.error()), 500),
                            outcome.failedOn() == null);
                      }
                    });
      }
    }
    return Optional.empty();
  }

  /** Transfers the image. If another job is sending it to the same node, waits for that first. */
  private Transfers.Outcome send(PinnedImage image, Way way, long cause, BooleanSupplier wanted) {
    Cargo cargo = new ImageCargo(image);
    TransferProgress.Line start = new TransferProgress.Line(way.from(), way.to(), cargo, 0, 0);
    boolean hasWaited = false;
    while (!job.progress().begin(start)) {
      if (!wanted.getAsBoolean()) {
        return new Transfers.Outcome(0, CALLED_OFF, null);
      }
      hasWaited = true;
      job.sleep(LOOK);
    }
    try {
      if (hasWaited && has(way.to(), image)) {
        return new Transfers.Outcome(0, "", null);
      }
      Instant began = job.term().clock().instant();
      Transfers.Outcome outcome =
          new Transfers(job, nodes)
              .run(
                  way.from(),
                  way.to(),
                  cargo,
                  (done, total) -> {
                    job.progress()
                        .set(new TransferProgress.Line(way.from(), way.to(), cargo, done, total));
                    return wanted.getAsBoolean();
                  });
      if (outcome.succeeded()) {
        record(image, way, outcome.sent(), began, cause);
      }
      return outcome;
    } finally {
      job.progress().end(way.to(), cargo);
    }
  }

  /** Audits a successful transfer. Failures are audited with their deployment, update or task. */
  private void record(PinnedImage image, Way way, long bytes, Instant began, long cause) {
    List<String> details =
        List.of(
            "image " + image.name(),
            "from " + new DisplayNames(job.view()).node(way.from()),
            "bytes " + bytes);
    var _ =
        job.term()
            .timed()
            .request(
                job.term().ids().next() + "-" + way.to().value(),
                new RequestServed(
                    "receive",
                    "image",
                    image.tag(),
                    image.id(),
                    "",
                    "",
                    "",
                    details,
                    way.to().value(),
                    began,
                    200,
                    null),
                meta(cause));
  }

  Meta meta(long cause) {
    return new Meta(job.term().clock().instant(), PRINCIPAL, Cause.event(cause));
  }
}
