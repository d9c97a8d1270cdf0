package io.skep.leader;

import io.skep.audit.history.DisplayNames;
import io.skep.entity.request.RequestServed;
import io.skep.entity.service.Service;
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
import io.skep.protocol.AgentQuestions;
import io.skep.protocol.Cargo;
import io.skep.protocol.ImageCargo;
import io.skep.protocol.RegistryAuth;
import io.skep.protocol.TransferProgress;
import io.skep.state.Versioned;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Carries out an {@link ImageDelivery}. Its methods block. Thread-safe. */
record ImageSending(Term term, AgentQuestions agents, TransferProgress progress) {
  static final Principal PRINCIPAL = Principal.system("image-sender");
  static final Duration PAUSE = Duration.ofSeconds(2);

  private static final String SILENT = "it does not answer";
  private static final String CALLED_OFF = "it was called off";
  private static final Duration ANSWER = Duration.ofSeconds(10);
  private static final Duration PULL = Duration.ofHours(1);
  private static final Duration LOOK = Duration.ofMillis(100);

  /**
   * Why a node lacks an image.
   *
   * @param lasting whether the node has tried and failed; else a daemon may only be restarting
   */
  record Lack(String why, boolean lasting) {}

  /** Gives a node the image of a task that is to start there, from a registry or another node. */
  Optional<Lack> ensure(NodeId node, ServiceId id, TaskSpec task, BooleanSupplier wanted) {
    Versioned<Service> service = term.view().current().service(id).orElse(null);
    String image = Optional.ofNullable(task.containerSpec()).map(ContainerSpec::image).orElse("");
    PinnedImage pinned = PinnedImage.of(image).orElse(null);
    if (service == null) {
      return Optional.of(new Lack("its service was removed", true));
    }
    if (pinned != null) {
      ImageDelivery delivery =
          new ImageDelivery(pinned, List.of(node), ImageDelivery.Copies.ONE, List.of());
      String error = run(pinned, delivery, service.desiredIndex(), wanted).orElse(CALLED_OFF);
      // A delivery passes over a node that is away.
      return error.isEmpty() && has(node, pinned)
          ? Optional.empty()
          : Optional.of(new Lack(error.isEmpty() ? SILENT : error, false));
    }
    AgentAnswer answer = ask(node, new AgentQuestion.FindImages(List.of(image)), ANSWER);
    if (answer instanceof AgentAnswer.Images(var found) && !found.isEmpty()) {
      return Optional.empty();
    }
    Sealed sealed = service.value().registryAuth();
    RegistryAuth auth = sealed == null ? null : new RegistryAuth(term.decrypter().open(sealed));
    if (PullPolicy.of(task).orElse(null) != PullPolicy.NEVER) {
      answer = pull(node, new AgentQuestion.PullImage(image, auth), wanted);
    }
    if (answer instanceof AgentAnswer.Unable(String why)) {
      return Optional.of(new Lack(why, false));
    }
    if (answer.equals(new AgentAnswer.Pulled(true))) {
      return Optional.empty();
    }
    String reason =
        ask(node, new AgentQuestion.AskRegistry(image, auth), ANSWER)
                    instanceof AgentAnswer.RegistrySaid(String error)
                && !error.isEmpty()
            ? ": " + error
            : "";
    return Optional.of(
        new Lack("it cannot pull the image " + image.replaceFirst("@.*", "") + reason, true));
  }

  private AgentAnswer pull(NodeId node, AgentQuestion order, BooleanSupplier wanted) {
    var answer = agents.ask(node, order, PULL).toCompletableFuture();
    while (!answer.isDone() && wanted.getAsBoolean()) {
      LockSupport.parkNanos(LOOK.toNanos());
    }
    return answer
        .getNow(Optional.of(new AgentAnswer.Unable(CALLED_OFF)))
        .orElse(new AgentAnswer.Unable(SILENT));
  }

  private boolean has(NodeId node, PinnedImage image) {
    return ask(node, new AgentQuestion.KeepImage(image, ""), ANSWER)
        .equals(new AgentAnswer.Pulled(true));
  }

  AgentAnswer ask(NodeId node, AgentQuestion question, Duration limit) {
    return agents
        .ask(node, question, limit)
        .toCompletableFuture()
        .join()
        .orElse(new AgentAnswer.Unable(SILENT));
  }

  /**
   * Runs a delivery to its end.
   *
   * @param cause the index of the event behind it
   * @return its error, which is empty after a success; nothing if it is not wanted any more
   */
  Optional<String> run(
      PinnedImage image, ImageDelivery delivery, long cause, BooleanSupplier wanted) {
    while (wanted.getAsBoolean()) {
      switch (delivery.next(term.view().current())) {
        case Step.End(String error) -> {
          return Optional.of(error);
        }
        case Step.Pause _ -> LockSupport.parkNanos(PAUSE.toNanos());
        case Step.Ask(List<NodeId> nodes) ->
            together(nodes, node -> ask(node, new AgentQuestion.KeepImage(image, ""), ANSWER))
                .forEach(
                    (node, answer) -> {
                      if (answer instanceof AgentAnswer.Pulled(boolean there)) {
                        delivery.answered(node, there);
                      } else {
                        delivery.silent(
                            node, answer instanceof AgentAnswer.Unable(String why) ? why : SILENT);
                      }
                    });
        case Step.Send(List<Way> ways) ->
            together(ways, way -> send(image, way, cause, wanted))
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

  private static <K, V> Map<K, V> together(List<K> all, Function<K, V> work) {
    Map<K, CompletableFuture<V>> begun = new HashMap<>();
    all.forEach(
        each ->
            begun.put(
                each,
                CompletableFuture.supplyAsync(() -> work.apply(each), Thread::startVirtualThread)));
    return all.stream()
        .collect(
            Collectors.toMap(each -> each, each -> Objects.requireNonNull(begun.get(each)).join()));
  }

  /** If the image is on its way to the node for another need, waits for that instead. */
  private Transfers.Outcome send(PinnedImage image, Way way, long cause, BooleanSupplier wanted) {
    Cargo cargo = new ImageCargo(image);
    TransferProgress.Line start = new TransferProgress.Line(way.from(), way.to(), cargo, 0, 0);
    boolean hasWaited = false;
    while (!progress.begin(start)) {
      if (!wanted.getAsBoolean()) {
        return new Transfers.Outcome(0, CALLED_OFF, null);
      }
      hasWaited = true;
      LockSupport.parkNanos(LOOK.toNanos());
    }
    try {
      if (hasWaited && has(way.to(), image)) {
        return new Transfers.Outcome(0, "", null);
      }
      Instant began = term.clock().instant();
      Transfers.Outcome outcome =
          new Transfers(term.view()::current, agents)
              .run(
                  way.from(),
                  way.to(),
                  cargo,
                  (done, total) -> {
                    progress.set(
                        new TransferProgress.Line(way.from(), way.to(), cargo, done, total));
                    return wanted.getAsBoolean();
                  });
      if (outcome.succeeded()) {
        record(image, way, outcome.sent(), began, cause);
      }
      return outcome;
    } finally {
      progress.end(way.to(), cargo);
    }
  }

  /** A failure is in the trail already, as that of the deployment, the update or the task. */
  private void record(PinnedImage image, Way way, long bytes, Instant began, long cause) {
    List<String> details =
        List.of(
            "image " + image.name(),
            "from " + new DisplayNames(term.view().current()).node(way.from()),
            "bytes " + bytes);
    var _ =
        term.timed()
            .request(
                term.ids().next() + "-" + way.to().value(),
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
    return new Meta(term.clock().instant(), PRINCIPAL, Cause.event(cause));
  }
}
