package io.skep.multijvm.careless;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ShrinkerTest {
  private static final List<Step> LONG =
      Step.parse("start; deploy a; b; c; scale-to-0; d; e; f; g; prune; h; scale-to-1");

  @Test
  void onlyTheStepsThatMatterAreLeft() {
    List<Step> cause = Step.parse("start; deploy a; scale-to-0; prune; scale-to-1");
    assertThat(Shrinker.shrink(LONG, 100, it -> Optional.of(it).filter(_ -> it.containsAll(cause))))
        .isEqualTo(cause);
  }

  @Test
  void theReplaysAreLimited() {
    List<List<Step>> replayed = new ArrayList<>();
    List<Step> shortest =
        Shrinker.shrink(
            LONG,
            3,
            steps -> {
              replayed.add(steps);
              return Optional.empty();
            });
    assertThat(shortest).isEqualTo(LONG);
    assertThat(replayed).hasSize(3);
  }
}
