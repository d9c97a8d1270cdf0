package io.skep.api.service;

import io.skep.api.gate.ActiveSwarm;
import io.skep.model.Sealed;
import io.skep.model.SecretBox;
import io.skep.protocol.login.Login;
import io.skep.protocol.login.LoginCheck;
import io.skep.protocol.login.LoginCheck.Verdict;
import io.skep.protocol.login.LoginChoice;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Chooses registry credentials (a "login") that work for a service's image, by trying the
 * candidates against the registry. Caches the results, so use one instance per API request.
 */
public final class WorkingLogin {
  private final SecretBox secrets;
  private final LoginCheck registries;
  private final Map<List<String>, CompletableFuture<Verdict>> verdicts = new ConcurrentHashMap<>();

  public WorkingLogin(ActiveSwarm swarm) {
    this.secrets = swarm.secrets();
    this.registries = swarm.logins();
  }

  /** The chosen login; {@code warnings} explain why it is not the requested one. */
  public record Choice(@Nullable Sealed login, List<String> warnings) {}

  /** Applies {@link LoginChoice}; {@code others} are the fallbacks, in order of preference. */
  public CompletionStage<Choice> of(String image, @Nullable Sealed wanted, List<Sealed> others) {
    List<Sealed> rivals = others.stream().filter(each -> !each.equals(wanted)).distinct().toList();
    return rivals.isEmpty()
        ? CompletableFuture.completedStage(new Choice(wanted, List.of()))
        : CompletableFuture.supplyAsync(
            () -> choose(image, wanted, rivals), Thread::startVirtualThread);
  }

  private Choice choose(String image, @Nullable Sealed wanted, List<Sealed> rivals) {
    String first = wanted == null ? "" : secrets.open(wanted);
    List<String> others = rivals.stream().map(secrets::open).toList();
    String chosen = LoginChoice.of(image, first, others, login -> verdict(image, login));
    if (chosen.equals(first)) {
      return new Choice(wanted, List.of());
    }
    String why =
        Login.of(first).isEmpty()
            ? "no login was sent for " + image
            : "the registry refuses the login that was sent for " + image;
    return new Choice(
        rivals.get(others.indexOf(chosen)), List.of(why + ", so the stored login stays"));
  }

  private Verdict verdict(String image, String login) {
    return verdicts
        .computeIfAbsent(
            List.of(image, login),
            _ ->
                CompletableFuture.supplyAsync(
                    () -> registries.of(image, login), Thread::startVirtualThread))
        .join();
  }
}
