package io.skep.external.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.Ran;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ExitHooksTest {
  /** The process whose end the test watches. */
  static final class Command {
    public static void main(String[] arguments) {
      ExitHooks.add(() -> System.out.println("tunnel closed"));
      ExitHooks.add(
          () -> {
            throw new IllegalStateException("a cleanup fails");
          });
      ExitHooks.add(() -> System.out.println("tags removed " + ExitHooks.isExiting()));
      System.out.println("running " + ExitHooks.isExiting());
    }
  }

  @Test
  void cleanupsRunNewestFirstAlsoAfterAFailure() {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    Ran ran =
        Ran.of(List.of(java, "-cp", "target/classes:target/test-classes", Command.class.getName()));
    assertThat(ran.out().lines())
        .containsExactly("running false", "tags removed true", "tunnel closed");
  }
}
