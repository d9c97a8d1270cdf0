package io.skep.tiers;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The scripts in {@code .ci}, in a copy whose launcher only pretends to run tests. */
@Tag("integration")
final class ScriptsTest {

  private static final String LAUNCHER =
      """
      #!/bin/bash
      for each; do [[ $each != -Dskep.test.reports=* ]] || dir=${each#*=}; done
      report() {
        printf '<testsuite name="%s" time="1">\\n  <testcase name="t">\\n    %s\\n' "$1" "$2" >"$dir/TEST-$1.xml"
        touch "$dir/$1.txt"
      }
      case $2 in
        Passes) report Passes ;;
        Fails) report Fails $'<failure message="no &quot;a&quot;" type="Error">\\n\\tat io.skep.A.t(A.java:7)' && exit 1 ;;
        Crashes) report Before && echo 'the JVM crashed' && exit 1 ;;
        Hangs) exec sleep 1000 ;;
      esac
      """;

  @TempDir Path home;

  @BeforeEach
  void copyScripts() throws IOException {
    Ran.of(List.of("cp", "-R", ".ci", home.toString())).orThrow();
    Files.writeString(home.resolve("skep"), LAUNCHER);
    Files.writeString(home.resolve(".ci/step"), "#!/bin/sh\n[ $1 = works ]\n");
    shell("chmod +x skep; mkdir -p target/surefire-reports").orThrow();
  }

  @Test
  void aFailureStopsNoOtherJobAndAJobWithoutAResultFails() throws IOException {
    Ran report =
        runJobs(
            "",
            "1 swarm integration a Fails",
            "1 swarm integration b Crashes",
            "1 host integration c FindsNoTest",
            "1 host exhaustive d Passes",
            "1 swarm exhaustive step:works works",
            "1 swarm exhaustive step:breaks breaks");

    assertThat(report.exit()).isEqualTo(1);
    assertThat(report.out())
        .contains("failed: Fails#t", "failed: b#run", "failed: c#run", "failed: step:breaks#run")
        .contains("the JVM crashed")
        .contains("failed: Fails#t\n  Error: no \"a\"\n    at io.skep.A.t(A.java:7)\n")
        .endsWith("3 passed, 4 failed, 0 skipped\n");
  }

  @ParameterizedTest
  @ValueSource(ints = {-1, 2})
  void onlyExhaustiveJobsAreStoppedWhenTheirTimeIsUp(int seconds) throws IOException {
    Ran report =
        runJobs(
            "SKEP_EXHAUSTIVE_UNTIL=$(($(date +%s) + " + seconds + "))",
            "1 host exhaustive slow Hangs",
            "1 host integration always Passes");

    assertThat(report.orThrow())
        .contains("NOT RUN to the end, as the time for the exhaustive tier is used up: slow")
        .endsWith("1 passed, 0 failed, 0 skipped\n");
  }

  @Test
  void anExhaustiveJobStartsOnlyIfItIsExpectedToEndInTime() throws IOException {
    Ran report =
        runJobs(
            "SKEP_EXHAUSTIVE_UNTIL=$(($(date +%s) + 9000)) SKEP_EXHAUSTIVE_DUE=$(($(date +%s) + 600))",
            "900 host exhaustive long Fails",
            "60 host exhaustive short Passes",
            "900 host integration always Passes");

    assertThat(report.orThrow())
        .contains("is used up: long")
        .endsWith("2 passed, 0 failed, 0 skipped\n");
  }

  /** The other two lanes wait until the first one has come to the integration tier. */
  @ParameterizedTest
  @CsvSource({
    "0, 1, a",
    "1, 1, b d",
    "2, 1, c d",
    "3, 1, d b",
    "6, 1, c d",
    "0, 8310, b d",
    "1, 9900, b d"
  })
  void theExhaustiveJobsWhoseTurnItIsComeFirst(int turn, int others, String first)
      throws IOException {
    Files.writeString(
        home.resolve(".ci/step"),
        """
        #!/bin/sh
        case $1 in
          wait) echo >>waiting; until grep -qs open order; do sleep 0.1; done ;;
          *) until [ "$(cat waiting | wc -l)" = 2 ]; do sleep 0.1; done; echo $1 >>order ;;
        esac
        """);

    runJobs(
        "SKEP_EXHAUSTIVE_DUE=$(($(date +%s) + 3000)) SKEP_EXHAUSTIVE_TURN=" + turn,
        "700 swarm exhaustive step:a a",
        "400 swarm exhaustive step:b b",
        "300 swarm exhaustive step:c c",
        "150 host exhaustive step:d d",
        "1 swarm integration step:wait wait",
        "1 host integration step:wait wait",
        others + " swarm integration step:open open");

    assertThat(Files.readAllLines(home.resolve("order")))
        .startsWith((first + " open").split(" "))
        .containsExactlyInAnyOrder("a", "b", "c", "d", "open");
  }

  @Test
  void onlyAChangeOfCodeDrawsAnotherShare() {
    String script =
        """
        commit() { git add -A; git -c user.name=n -c user.email=e commit -q --allow-empty -m "$@"; echo $(.ci/share) $(.ci/share --turn); }
        mkdir -p docs deploy; git init -q
        for n in $(seq %d); do %s; done
        """;
    String documents = "echo $n | tee docs/a.png README.md >deploy/README.md; commit a; commit b";

    assertThat(shell(script.formatted(4, documents + " --amend")).orThrow().lines().distinct())
        .hasSize(1);
    assertThat(shell(script.formatted(12, "echo $n >code; commit c")).orThrow().lines().distinct())
        .hasSizeGreaterThan(1)
        .allMatch(share -> share.matches("[1-5]/5 \\d+"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "3", "0/5", "6/5", "1/0", "1/100", "a/b", "1/2/3", "-Dquick"})
  void aMalformedPartIsRefusedBeforeTheBuild(String part) {
    Ran ran = Ran.of(List.of("./skep", "test", "all", "--part", part));

    assertThat(ran.exit()).isEqualTo(1);
    assertThat(ran.err()).contains("--part: '" + part + "' (expected: K/N with 1 <= K <= N <= 99");
  }

  private Ran runJobs(String variables, String... jobs) throws IOException {
    Files.write(home.resolve("target/surefire-reports/jobs"), List.of(jobs));
    shell("CI=true " + variables + " .ci/jobs target/surefire-reports").orThrow();
    return shell(".ci/report");
  }

  private Ran shell(String script) {
    ProcessBuilder shell = new ProcessBuilder("sh", "-ec", script).directory(home.toFile());
    shell.environment().keySet().removeIf(name -> name.startsWith("SKEP_EXHAUSTIVE_"));
    return Ran.of(shell);
  }
}
