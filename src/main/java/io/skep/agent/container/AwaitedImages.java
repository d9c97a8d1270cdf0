package io.skep.agent.container;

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
 * waiting task and has the image sent. {@code KeepImage} asks to retain (pin) an image with a tag.
 * If its {@code failure} text is not empty, the image cannot be delivered. Thread-safe.
 */
public final class AwaitedImages {
  private static final int MAX_ERROR_LENGTH = 1000;

  private final Engine engine;
  private final EngineCalls calls;
  private final Duration timeout;
  private final Map<PinnedImage, CompletableFuture<Optional<String>>> awaited =
      new ConcurrentHashMap<>();

  public AwaitedImages(Engine engine, EngineCalls calls, Duration timeout) {
    this.engine = engine;
    this.calls = calls;
    this.timeout = timeout;
  }

  /** Completes with empty when the image is on this node, or with why its delivery failed. */
  public CompletableFuture<Optional<String>> await(PinnedImage image) {
    // Register first, so that an image that arrives during the check is not missed.
    CompletableFuture<Optional<String>> arrival =
        awaited.computeIfAbsent(image, _ -> new CompletableFuture<>());
    return answer(new AgentQuestion.KeepImage(image, "")).thenCompose(_ -> arrival);
  }

  public CompletableFuture<AgentAnswer> answer(AgentQuestion.KeepImage request) {
    PinnedImage image = request.image();
    return calls.run(
        timeout,
        () -> {
          boolean isPresent =
              engine.hasImage(image.reference())
                  || engine.imageExchange().filter(it -> it.pin(image)).isPresent();
          if (isPresent || !request.failure().isEmpty()) {
            Optional.ofNullable(awaited.remove(image))
                .ifPresent(
                    it -> it.complete(Optional.of(request.failure()).filter(_ -> !isPresent)));
          }
          return new AgentAnswer.Pulled(isPresent);
        });
  }

  public CompletableFuture<AgentAnswer> answer(AgentQuestion.FindImages request) {
    return calls.runSlowCall(
        timeout,
        () ->
            engine
                .imageExchange()
                .<AgentAnswer>map(
                    images ->
                        new AgentAnswer.Images(
                            request.names().stream()
                                .flatMap(name -> images.find(name).stream())
                                .toList()))
                .orElse(new AgentAnswer.Unable("its engine keeps no images")));
  }

  public CompletableFuture<AgentAnswer> answer(AgentQuestion.AskRegistry request) {
    RegistryAuth auth = request.auth();
    return calls.runSlowCall(
        timeout,
        () ->
            new AgentAnswer.RegistrySaid( // the error; empty if a pull would work
                engine
                    .checkRegistryAccess(request.image(), auth == null ? null : auth.encoded())
                    .map(error -> PlainText.shortened(error, MAX_ERROR_LENGTH))
                    .orElse("")));
  }
}
