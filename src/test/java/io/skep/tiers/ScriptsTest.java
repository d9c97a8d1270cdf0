package io.skep.tiers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.testbed.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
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
        Crashes) report io.skep.Before && echo 'the JVM crashed' && exit 1 ;;
        Several) report io.skep.Good; report io.skep.Bad '<failure/>'; report io.skep.Skipped '<skipped/>'; exit 1 ;;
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

  @Test
  void onlyTheUnitsThatPassedWithoutASkipAreMeasuredAndGoToTheLedger() throws IOException {
    runJobs(
        "1 host exhaustive x:Good,x:Bad,x:Skipped,x:Missing Several",
        "1 host exhaustive x:Before,x:After Crashes",
        "1 host integration i:Passes Passes",
        "1 swarm exhaustive step:works works",
        "1 swarm exhaustive step:breaks breaks");

    Path reports = home.resolve("target/surefire-reports");
    assertThat(Files.readAllLines(reports.resolve("passed")))
        .containsExactlyInAnyOrder("x:Good", "step:works");
    assertThat(Files.readAllLines(reports.resolve("times")))
        .hasSize(3)
        .allMatch(line -> line.matches("\\d+ (\\d+|-) (x:Good|step:works|i:Passes)"));
  }

  @Test
  void aJobThatRunsAloneStartsAfterAllOthersHaveEnded() throws IOException {
    Files.writeString(
        home.resolve(".ci/step"), "#!/bin/sh\necho $1 >>order; sleep 1; echo $1 >>order\n");

    runJobs(
        "9 alone integration step:a a",
        "9 alone integration step:b b",
        "1 host integration step:c c");

    assertThat(Files.readAllLines(home.resolve("order")))
        .containsExactly("c", "c", "a", "a", "b", "b");
  }

  @Test
  void aJobIsDueAfterAChangeOfTheProductAndTheOldestComesFirst() throws IOException {
    shell(
            """
            pass() { git add -A; git -c user.name=n -c user.email=e commit -qm m; echo "$(git rev-parse --short=12 HEAD) step:$1" >>.ci/ledger; }
            mkdir -p docs src/test; git init -q; echo '0123456789ab step:lost' >.ci/ledger
            echo 1 >pom.xml; pass older
            echo 2 >pom.xml; pass old
            echo 3 >pom.xml; pass current
            touch docs/a.png README.md src/test/A.java; pass newest
            """)
        .orThrow();
    List<Unit> units =
        Stream.of("newest", "current", "old", "older", "lost", "new")
            .<Unit>map(Unit.Step::new)
            .toList();

    Ledger ledger = Ledger.read(home);

    assertThat(ledger.due(units))
        .map(Unit::name)
        .containsExactly("step:new", "step:lost", "step:older", "step:old");
    assertThat(ledger.age(units.get(3))).endsWith(", 3 commits ago");
    for (String change : List.of("touch untracked", "rm untracked; echo 4 >pom.xml")) {
      shell(change).orThrow();
      assertThat(Ledger.read(home).due(units)).hasSameSizeAs(units);
    }
  }

  @Test
  void aLedgerIsReadAsEditorsSaveItButNotWithAConflict() throws IOException {
    Path file = home.resolve(".ci/ledger");
    Files.writeString(file, "\uFEFF1234567 a\r\n\r\n89abcde\tb \r\n7654321 a");
    assertThat(UnitTable.read(file, "\\w+", "")).isEqualTo(Map.of("a", "1234567", "b", "89abcde"));

    Files.writeString(file, "<<<<<<< HEAD\n");
    assertThatThrownBy(() -> Ledger.read(home))
        .hasMessageEndingWith("ledger: '<<<<<<< HEAD' (expected: COMMIT JOB)");
  }

  @ParameterizedTest
  @CsvSource({
    "oldest, needs --minutes N",
    "oldest --minutes 0, --minutes: '0' (expected",
    "oldest --minutes 1h, --minutes: '1h' (expected",
    "oldest --minutes, --minutes: '' (expected",
    "oldest --minutes=5 --part 1/2, takes no --part",
    "all --minutes 5, needs the tier oldest"
  })
  void wrongMinutesAreRefusedBeforeTheBuild(String arguments, String error) {
    Ran ran = Ran.of(List.of(("./skep test " + arguments).split(" ")));

    assertThat(ran.exit()).isEqualTo(1);
    assertThat(ran.err()).contains(error);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "3", "0/5", "6/5", "1/0", "1/100", "a/b", "1/2/3", "-Dquick"})
  void aMalformedPartIsRefusedBeforeTheBuild(String part) {
    Ran ran = Ran.of(List.of("./skep", "test", "all", "--part", part));

    assertThat(ran.exit()).isEqualTo(1);
    assertThat(ran.err()).contains("--part: '" + part + "' (expected: K/N with 1 <= K <= N <= 99");
  }

  private Ran runJobs(String... jobs) throws IOException {
    Files.write(home.resolve("target/surefire-reports/jobs"), List.of(jobs));
    shell("CI=true .ci/jobs target/surefire-reports").orThrow();
    return shell(".ci/report");
  }

  private Ran shell(String script) {
    ProcessBuilder shell = new ProcessBuilder("sh", "-ec", script).directory(home.toFile());
    shell.environment().remove("SKEP_TEST_PAUSES");
    return Ran.of(shell);
  }
}
