package io.skep.agent;

import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineCalls;
import io.skep.model.display.PlainText;
import io.skep.model.image.PinnedImage;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.RegistryAuth;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Lets tasks wait for pinned images, which are in no registry and are copied between nodes, and
 * answers the leader's queries about images. The node never requests an image: the leader sees the
 * waiting task and has the image sent. Thread-safe.
 */
final class AwaitedImages {
  private static final int LONGEST_ERROR = 1000;

  private final Engine engine;
  private final EngineCalls calls;
  private final Duration limit;
  private final Map<PinnedImage, CompletableFuture<Optional<String>>> awaited =
      new ConcurrentHashMap<>();

  AwaitedImages(Engine engine, EngineCalls calls, Duration limit) {
    this.engine = engine;
    this.calls = calls;
    this.limit = limit;
  }

  /** Completes with empty when the image is on this node, or with the reason why it cannot come. */
  CompletableFuture<Optional<String>> await(PinnedImage image) {
    // Register first, so that an image that arrives during the check is not missed.
    CompletableFuture<Optional<String>> arrival =
        awaited.computeIfAbsent(image, _ -> new CompletableFuture<>());
    return answer(new AgentQuestion.KeepImage(image, "")).thenCompose(_ -> arrival);
  }

  CompletableFuture<AgentAnswer> answer(AgentQuestion.KeepImage order) {
    PinnedImage image = order.image();
    return calls.run(
        limit,
        () -> {
          boolean isHere =
              engine.hasImage(image.reference())
                  || engine.exchange().filter(it -> it.keep(image)).isPresent();
          if (isHere || !order.failure().isEmpty()) {
            Optional.ofNullable(awaited.remove(image))
                .ifPresent(it -> it.complete(Optional.of(order.failure()).filter(_ -> !isHere)));
          }
          return new AgentAnswer.Pulled(isHere);
        });
  }

  CompletableFuture<AgentAnswer> answer(AgentQuestion.FindImages question) {
    return calls.runLong(
        limit,
        () ->
            engine
                .exchange()
                .<AgentAnswer>map(
                    images ->
                        new AgentAnswer.Images(
                            question.names().stream()
                                .flatMap(name -> images.find(name).stream())
                                .toList()))
                .orElse(new AgentAnswer.Unable("its engine keeps no images")));
  }

  CompletableFuture<AgentAnswer> answer(AgentQuestion.AskRegistry question) {
    RegistryAuth auth = question.auth();
    return calls.runLong(
        limit,
        () ->
            new AgentAnswer.RegistrySaid(
                engine
                    .askRegistry(question.image(), auth == null ? null : auth.encoded())
                    .map(error -> PlainText.shortened(error, LONGEST_ERROR))
                    .orElse("")));
  }
}
