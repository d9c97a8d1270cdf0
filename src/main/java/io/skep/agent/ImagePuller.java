package io.skep.agent;

import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineCalls;
import io.skep.agent.engine.EngineException;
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
final class ImagePuller {
  private static final Logger LOG = LoggerFactory.getLogger(ImagePuller.class);

  private record Wanted(String image, @Nullable RegistryAuth auth) {}

  /**
   * A pull in progress.
   *
   * @param answered completes with true when the registry responds or the pull ends, and with false
   *     if the registry stays silent for too long
   * @param done completes with the error message, or empty on success
   */
  record Fetch(CompletableFuture<Boolean> answered, CompletableFuture<Optional<String>> done) {}

  private final Engine engine;
  private final EngineCalls calls;
  private final AgentSettings settings;
  private final Map<Wanted, Fetch> underWay = new ConcurrentHashMap<>();

  ImagePuller(Engine engine, EngineCalls calls, AgentSettings settings) {
    this.engine = engine;
    this.calls = calls;
    this.settings = settings;
  }

  /** Pulls the task's image, or joins a pull in progress. */
  Fetch fetch(AssignedTask task) {
    return fetch(new Wanted(TaskWork.image(task), task.registryAuth()));
  }

  /** Pulls another image with the task's credentials, without waiting for the result. */
  void fetchBeside(AssignedTask task, String image) {
    fetch(new Wanted(image, task.registryAuth()));
  }

  /** Pulls an image before a task needs it. */
  CompletableFuture<AgentAnswer> answer(AgentQuestion.PullImage question) {
    return calls
        .run(settings.call(), () -> mayDiffer(engine, question.image()))
        .thenCompose(
            needed ->
                needed
                    ? fetch(new Wanted(question.image(), question.auth())).done()
                    : CompletableFuture.completedFuture(Optional.<String>empty()))
        .handle((trouble, why) -> new AgentAnswer.Pulled(why == null && trouble.isEmpty()));
  }

  /** Whether a pull could change the image: not for an image ID, or a digest that is present. */
  static boolean mayDiffer(Engine engine, String image) {
    return !image.startsWith("sha256:") && !(image.contains("@") && engine.hasImage(image));
  }

  private Fetch fetch(Wanted wanted) {
    Fetch fetch = underWay.computeIfAbsent(wanted, this::begin);
    CompletableFuture<Optional<String>> _ =
        fetch.done().whenComplete((done, why) -> underWay.remove(wanted, fetch));
    return fetch;
  }

  private Fetch begin(Wanted wanted) {
    CompletableFuture<Boolean> answered = new CompletableFuture<>();
    CompletableFuture<Optional<String>> done =
        calls.runLong(settings.pull(), () -> pull(wanted, answered));
    CompletableFuture<Optional<String>> _ =
        done.whenComplete((ended, why) -> answered.complete(true));
    return new Fetch(answered, done);
  }

  private Optional<String> pull(Wanted wanted, CompletableFuture<Boolean> answered) {
    RegistryAuth auth = wanted.auth();
    // The timeout starts here, because the pull may have waited for a free slot before.
    CompletableFuture<Boolean> _ =
        answered.completeOnTimeout(false, settings.registry().toMillis(), TimeUnit.MILLISECONDS);
    try {
      engine.pull(
          wanted.image(), auth == null ? null : auth.encoded(), () -> answered.complete(true));
      return Optional.empty();
    } catch (EngineException e) {
      LOG.warn("cannot pull image {}: {}", wanted.image(), e.words());
      return Optional.of(e.words());
    }
  }
}
