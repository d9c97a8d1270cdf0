package io.skep.api.service;

import io.skep.api.gate.ActiveSwarm;
import io.skep.external.registry.Login;
import io.skep.external.registry.LoginCheck;
import io.skep.external.registry.LoginCheck.Verdict;
import io.skep.external.registry.LoginChoice;
import io.skep.model.Sealed;
import io.skep.model.SecretBox;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Chooses registry credentials (a "login"; {@link Sealed} means encrypted) that work for a
 * service's image, by trying the candidates against the registry. Caches the results, so use one
 * instance per API request.
 */
public final class LoginSelector {
  private final SecretBox secretBox;
  private final LoginCheck loginCheck;
  private final Map<List<String>, CompletableFuture<Verdict>> verdicts = new ConcurrentHashMap<>();

  public LoginSelector(ActiveSwarm swarm) {
    this.secretBox = swarm.secretBox();
    this.loginCheck = swarm.loginCheck();
  }

  /** The chosen login; {@code warnings} explain why it is not the requested one. */
  public record Choice(@Nullable Sealed login, List<String> warnings) {}

  /** Prefers a working {@code requested} login; {@code others} are the fallbacks, best first. */
  public CompletionStage<Choice> select(
      String image, @Nullable Sealed requested, List<Sealed> others) {
    List<Sealed> fallbacks =
        others.stream().filter(each -> !each.equals(requested)).distinct().toList();
    return fallbacks.isEmpty()
        ? CompletableFuture.completedStage(new Choice(requested, List.of()))
        : CompletableFuture.supplyAsync(
            () -> choose(image, requested, fallbacks), Thread::startVirtualThread);
  }

  private Choice choose(String image, @Nullable Sealed requested, List<Sealed> fallbacks) {
    String requestedText = requested == null ? "" : secretBox.decrypt(requested);
    List<String> others = fallbacks.stream().map(secretBox::decrypt).toList();
    String chosen =
        LoginChoice.choose(image, requestedText, others, login -> verdict(image, login));
    if (chosen.equals(requestedText)) {
      return new Choice(requested, List.of());
    }
    String reason =
        Login.of(requestedText).isEmpty()
            ? "no login was sent for " + image
            : "the registry refuses the login that was sent for " + image;
    return new Choice(
        fallbacks.get(others.indexOf(chosen)), List.of(reason + ", so the stored login stays"));
  }

  private Verdict verdict(String image, String login) {
    return verdicts
        .computeIfAbsent(
            List.of(image, login),
            _ ->
                CompletableFuture.supplyAsync(
                    () -> loginCheck.check(image, login), Thread::startVirtualThread))
        .join();
  }
}
