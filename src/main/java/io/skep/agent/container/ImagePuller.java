package io.skep.agent.container;

import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineCalls;
import io.skep.agent.engine.EngineException;
import io.skep.agent.host.AgentSettings;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.AssignedTask;
import io.skep.protocol.RegistryAuth;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Pulls images. Tasks that need the same image with the same credentials share one pull. */
public final class ImagePuller {
  private static final Logger LOG = LoggerFactory.getLogger(ImagePuller.class);

  private record PullKey(String image, @Nullable RegistryAuth auth) {}

  /**
   * A pull in progress. {@code responded} becomes true when the registry responds or the pull ends,
   * and false if the registry stays silent for too long. {@code done} has the error, if any.
   */
  public record Pull(
      CompletableFuture<Boolean> responded, CompletableFuture<Optional<String>> done) {}

  private final Engine engine;
  private final EngineCalls calls;
  private final AgentSettings settings;
  private final Map<PullKey, Pull> inProgress = new ConcurrentHashMap<>();

  public ImagePuller(Engine engine, EngineCalls calls, AgentSettings settings) {
    this.engine = engine;
    this.calls = calls;
    this.settings = settings;
  }

  public Pull pullOrJoin(AssignedTask task) {
    return pullOrJoin(new PullKey(TaskWork.image(task), task.registryAuth()));
  }

  public void pullInBackground(AssignedTask task, String image) {
    pullOrJoin(new PullKey(image, task.registryAuth()));
  }

  /** Handles the leader's request to pull an image before a task needs it. */
  public CompletableFuture<AgentAnswer> answer(AgentQuestion.PullImage request) {
    return calls
        .run(settings.callTimeout(), () -> mayNeedPull(engine, request.image()))
        .thenCompose(
            needed ->
                needed
                    ? pullOrJoin(new PullKey(request.image(), request.auth())).done()
                    : CompletableFuture.completedFuture(Optional.<String>empty()))
        .handle(
            (pullError, failure) -> new AgentAnswer.Pulled(failure == null && pullError.isEmpty()));
  }

  /** Whether a pull could change the image: not for an image ID, or a digest that is present. */
  static boolean mayNeedPull(Engine engine, String image) {
    return !image.startsWith("sha256:") && !(image.contains("@") && engine.hasImage(image));
  }

  private Pull pullOrJoin(PullKey key) {
    Pull pull = inProgress.computeIfAbsent(key, this::startPull);
    CompletableFuture<Optional<String>> _ =
        pull.done().whenComplete((done, failure) -> inProgress.remove(key, pull));
    return pull;
  }

  private Pull startPull(PullKey key) {
    CompletableFuture<Boolean> responded = new CompletableFuture<>();
    CompletableFuture<Optional<String>> done =
        calls.runSlowCall(settings.pullTimeout(), () -> pull(key, responded));
    CompletableFuture<Optional<String>> _ =
        done.whenComplete((ended, failure) -> responded.complete(true));
    return new Pull(responded, done);
  }

  private Optional<String> pull(PullKey key, CompletableFuture<Boolean> responded) {
    RegistryAuth auth = key.auth();
    // The timeout starts here, because the pull may have been queued behind others.
    CompletableFuture<Boolean> _ =
        responded.completeOnTimeout(
            false, settings.registryTimeout().toMillis(), TimeUnit.MILLISECONDS);
    try {
      engine.pull(
          key.image(), auth == null ? null : auth.encoded(), () -> responded.complete(true));
      return Optional.empty();
    } catch (EngineException e) {
      LOG.warn("cannot pull image {}: {}", key.image(), e.message());
      return Optional.of(e.message());
    }
  }
}
