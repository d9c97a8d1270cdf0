package io.skep.tiers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Writes the CPU time at the start of each class to {@code $SKEP_TEST_JOB/cpu}, for {@code
 * .ci/jobs}. It is that of the job's control group, and so includes daemons and engines.
 */
public final class ClassTimes implements BeforeAllCallback {
  @Override
  public void beforeAll(ExtensionContext context) throws IOException {
    String job = System.getenv("SKEP_TEST_JOB");
    Class<?> test = context.getRequiredTestClass();
    if (job != null && test.getNestHost() == test && Files.exists(Path.of(job, "cgroup"))) {
      String usage = Files.readAllLines(Path.of(job, "cgroup/cpu.stat")).getFirst().split(" ")[1];
      Files.writeString(
          Path.of(job, "cpu"),
          usage + " " + test.getName().substring(Case.ROOT_PACKAGE.length()) + "\n",
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);
    }
  }
}
