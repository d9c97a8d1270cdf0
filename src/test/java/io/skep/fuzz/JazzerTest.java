package io.skep.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.constraint.Constraint;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Jazzer runs on this JDK, sees Skep's code, and finds its way to new parts of it. */
@Tag("exhaustive")
final class JazzerTest {
  @Test
  void aShortSeededRunGrowsTheCorpus(@TempDir Path folder) throws Exception {
    JazzerRun run = new JazzerRun("constraint", folder);

    JazzerRun.Result result = run.run("-seed=1", "-runs=2000", "-timeout=0");

    String log = Files.readString(run.log(), ISO_8859_1);
    assertThat(result).as(log).isEqualTo(new JazzerRun.Result(true, 2_000, Optional.empty()));
    assertThat(log).contains("Instrumented " + Constraint.class.getName());
    assertThat(folder.resolve("corpus")).isNotEmptyDirectory();
  }
}
