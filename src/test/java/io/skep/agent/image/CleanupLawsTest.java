package io.skep.agent.image;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Random lives of a node, compared with a model that knows who has done what to each image. */
@Tag("integration")
final class CleanupLawsTest {
  @Test
  void exactlyTheOldestFreeImagesOfSkepLeaveAFullDisk(@TempDir Path folder) throws Exception {
    int removals = 0;
    for (int seed = 0; seed < 40; seed++) {
      Life life = new Life(seed, new FakeNode(Files.createDirectory(folder.resolve("n" + seed))));
      for (int step = 0; step < 150; step++) {
        life.step(step);
      }
      removals += life.node.recorded.size();
    }
    assertThat(removals).isGreaterThan(100);
  }

  private static final class Life {
    private final int seed;
    private final SplittableRandom random;
    private final FakeNode node;

    /** The step of the last use of each image that only Skep has touched, in the order of pulls. */
    private final Map<String, Integer> own = new LinkedHashMap<>();

    Life(int seed, FakeNode node) {
      this.seed = seed;
      this.random = new SplittableRandom(seed);
      this.node = node;
    }

    void step(int step) throws InterruptedException {
      String id = "v" + random.nextInt(16);
      switch (random.nextInt(16)) {
        case 0 -> node.download(id);
        case 1 -> {
          node.tag(id, random.nextBoolean() ? "mine:" + id : FakeNode.name(id));
          own.remove(id);
        }
        case 2 -> toggle(node.containers, id);
        case 3 -> toggle(node.needed, id);
        case 4 -> toggle(node.builtUpon, id);
        case 5 -> {
          node.images.beforeUse(FakeNode.name(id));
          own.replace(id, step);
        }
        case 6, 7, 8 -> round(step);
        default -> {
          if (own.containsKey(id) || !node.stored.containsKey(id)) {
            own.put(id, step);
          }
          node.pull(id);
        }
      }
    }

    private static void toggle(Set<String> set, String id) {
      if (!set.remove(id)) {
        set.add(id);
      }
    }

    private void round(int step) throws InterruptedException {
      node.otherBytes =
          Math.max(0, random.nextInt(70, 101) - FakeNode.IMAGE_BYTES * node.stored.size());
      node.led = random.nextInt(5) > 0;
      node.containers.forEach(id -> own.replace(id, step));
      long used = node.disk().used();
      List<String> expected =
          own.keySet().stream()
              .filter(
                  id ->
                      Stream.of(node.containers, node.needed, node.builtUpon)
                          .noneMatch(set -> set.contains(id)))
              .sorted(Comparator.comparing(own::get))
              .limit(node.led && used > 85 ? (used - 75) / FakeNode.IMAGE_BYTES + 1 : 0)
              .toList();
      List<String> removed = new ArrayList<>();
      node.beforeRemoval = removed::add;
      int before = node.recorded.size();

      Optional<String> trouble = node.round();

      assertThat(removed).as("removals, seed %d", seed).isEqualTo(expected);
      assertThat(node.recorded.stream().skip(before).toList())
          .as("records, seed %d", seed)
          .isEqualTo(expected);
      assertThat(trouble.isPresent())
          .as("health, seed %d", seed)
          .isEqualTo(node.disk().used() > 85);
      expected.forEach(own::remove);
    }
  }
}
