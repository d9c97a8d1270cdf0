package io.skep.multijvm.careless;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Searches for a shorter sequence that breaks the same law, with a limited number of replays. */
final class Shrinker {
  private final Function<List<Step>, Optional<List<Step>>> replay;
  private final Set<List<Step>> tried = new HashSet<>();
  private final int maxReplays;
  private List<Step> shortest;

  private Shrinker(
      List<Step> steps, int maxReplays, Function<List<Step>, Optional<List<Step>>> replay) {
    this.shortest = steps;
    this.maxReplays = maxReplays;
    this.replay = replay;
  }

  /**
   * Returns the shortest sequence found. The first step, which forms the swarm, always stays.
   *
   * @param replay plays a sequence, and returns the steps that it performed if they broke the law
   */
  static List<Step> shrink(
      List<Step> steps, int maxReplays, Function<List<Step>, Optional<List<Step>>> replay) {
    Shrinker shrinker = new Shrinker(steps, maxReplays, replay);
    shrinker.keepOnlyTheEnd();
    shrinker.removeChunks();
    return shrinker.shortest;
  }

  /** The cause is usually recent, so this tries the last deployment with the last few steps. */
  private void keepOnlyTheEnd() {
    List<Step> all = shortest;
    for (int length = 1; length < all.size() - 2; length *= 2) {
      int cut = all.size() - length;
      List<Step> candidate = new ArrayList<>(all.subList(0, 1));
      all.subList(0, cut).reversed().stream()
          .filter(step -> step.action().matches("deploy|update"))
          .findFirst()
          .ifPresent(step -> candidate.add(new Step("deploy", step.arguments())));
      candidate.addAll(all.subList(cut, all.size()));
      if (attempt(candidate)) {
        return;
      }
    }
  }

  private void removeChunks() {
    for (int length = Math.max(1, (shortest.size() - 2) / 2); length > 0; length /= 2) {
      for (int end = shortest.size() - 1;
          end > 1;
          end = Math.min(end - length, shortest.size() - 1)) {
        List<Step> candidate = new ArrayList<>(shortest);
        candidate.subList(Math.max(1, end - length), end).clear();
        attempt(candidate);
      }
    }
  }

  private boolean attempt(List<Step> candidate) {
    if (tried.size() >= maxReplays || !tried.add(candidate)) {
      return false;
    }
    Optional<List<Step>> broken = replay.apply(candidate);
    broken.ifPresent(steps -> shortest = steps);
    return broken.isPresent();
  }
}
