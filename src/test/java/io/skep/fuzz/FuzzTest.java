package io.skep.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every target keeps its laws for the inputs that once broke them, and for a fixed series. */
@Tag("integration")
final class FuzzTest {
  private static final long SEED = Long.getLong("skep.fuzz.seed", 1);

  /** Twice that of the daemon, as the size of a frame depends on what is compiled by then. */
  private static final int STACK = 1 << 20;

  static List<String> targets() {
    return Targets.names();
  }

  @ParameterizedTest
  @MethodSource("targets")
  void keepsItsLaws(String name) throws Exception {
    // The stack, and what an exception allocates, must not depend on what has started the test.
    ThreadFactory threads = Thread.ofPlatform().daemon().stackSize(STACK).factory();
    try (ExecutorService thread = Executors.newSingleThreadExecutor(threads)) {
      thread.submit(() -> check(name)).get();
    }
  }

  private static Void check(String name) throws Exception {
    FuzzTarget target = Targets.named(name);
    List<byte[]> seeds = target.seeds();
    for (byte[] seed : seeds) {
      assertThat(accepts(target, seed, "a seed")).as(Inputs.shown(seed)).isTrue();
    }
    for (Path file : Inputs.kept(name)) {
      var _ = accepts(target, Files.readAllBytes(file), file.toString());
    }
    Mutator mutator = new Mutator(SEED, seeds, target.words());
    int accepted = 0;
    for (int round = 1; round <= target.rounds(); round++) {
      accepted += accepts(target, mutator.next(), "round " + round + " of seed " + SEED) ? 1 : 0;
    }
    assertThat(accepted).as("not every changed input is valid").isLessThan(target.rounds());
    return null;
  }

  private static boolean accepts(FuzzTarget target, byte[] input, String origin) {
    try {
      return Laws.check(target, input);
    } catch (Exception | AssertionError | StackOverflowError finding) {
      throw new AssertionError(origin + ": " + Inputs.shown(input), finding);
    }
  }

  @Test
  void everyKeptInputHasATarget() throws IOException {
    try (Stream<Path> folders = Files.list(Inputs.KEPT)) {
      assertThat(folders.filter(Files::isDirectory).map(folder -> folder.getFileName().toString()))
          .isNotEmpty()
          .isSubsetOf(Targets.names());
    }
  }

  @Test
  void repetitionsAreWrittenOutWithinALimit() {
    assertThat(Inputs.expanded("a<<3*bc>>d<<2>>".getBytes(UTF_8)))
        .asString(UTF_8)
        .isEqualTo("abcbcbcd<<2>>");
    assertThat(Inputs.expanded("<<999999*ab>><<9*c>>".getBytes(UTF_8))).hasSize(256 * 1024);
  }

  @Test
  void aParserThatTrustsALengthBreaksTheLawOfMemory() {
    FuzzTarget trusting =
        new FuzzTarget() {
          private byte[] buffer = {};

          @Override
          public List<byte[]> seeds() {
            return List.of();
          }

          @Override
          public List<String> words() {
            return List.of();
          }

          @Override
          public boolean accepts(byte[] input) {
            buffer = new byte[input[0] << 20];
            return buffer.length > 0;
          }
        };

    assertThat(accepts(trusting, new byte[] {1}, "a small length")).isTrue();
    assertThatThrownBy(() -> Laws.check(trusting, new byte[] {16}))
        .hasMessageContaining("bytes allocated for an input of 1");
  }
}
