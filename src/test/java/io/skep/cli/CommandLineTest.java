package io.skep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.skep.cli.audit.TimelineCommand;
import io.skep.cli.client.DockerConfig;
import io.skep.cli.client.PastMoment;
import io.skep.model.json.PlainJson;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** The commands of the CLI, with a server whose responses are set by the test. */
@Tag("integration")
final class CommandLineTest {

  private record Answer(int status, String body) {}

  private record Said(int exit, String out, String err) {}

  private static final String EVENT =
      "{\"index\":7,\"time\":\"2026-03-01T12:00:00Z\",\"principal\":\"user:root(0)\","
          + "\"kind\":\"service\",\"id\":\"abc\",\"event\":\"ServiceCreated\","
          + "\"cause\":\"command:r1 POST /services/create\"}";

  private final Map<String, Answer> answers = new ConcurrentHashMap<>();
  private final List<String> asked = Collections.synchronizedList(new ArrayList<>());
  private final List<String> bodies = Collections.synchronizedList(new ArrayList<>());
  private HttpServer server;

  @BeforeEach
  void serve() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::answer);
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @Test
  void aBackupWithoutItsFileOfKeysSaysWhatIsExpected(@TempDir Path directory) {
    assertThat(run("backup", directory.toString(), "-R", directory + "/keys").err())
        .contains("cannot read " + directory + "/keys", "public key");
    assertThat(asked).isEmpty();
  }

  @Test
  void whyLeavesItToTheManagerToFindTheKind() {
    answers.put("/skep/v1/why/any/abc", new Answer(200, "{\"subject\":\"node m1\"}"));
    assertThat(run("why", "abc")).isEqualTo(new Said(0, "node m1\n", ""));
    assertThat(asked).containsExactly("/skep/v1/why/any/abc?told=true");
  }

  /** The output must contain names and reasons, and not only status changes between ids. */
  @Test
  void whyTellsWhatIsWrongWhatLedThereAndWhatToDo() {
    answers.put(
        "/skep/v1/why/any/web.1",
        new Answer(
            200,
            """
            {"subject":"web.1 (jf7pk0q) on m1","state":"rejected","reason":"No such image: a:b",
             "because":[{"time":"2026-03-01T12:00:00.123Z","text":"root updated web"}],
             "next":["skep rollback web --revision 2"]}\
            """));
    assertThat(run("why", "web.1").out())
        .startsWith("web.1 (jf7pk0q) on m1: REJECTED  No such image: a:b\n  2026-03-0")
        .endsWith(":00:00  root updated web\n  Next: skep rollback web --revision 2\n");
  }

  @Test
  void whyPrintsTheChainAsJson() {
    answers.put("/skep/v1/why/any/abc", new Answer(200, "[" + EVENT + "]"));
    assertThat(run("why", "--json", "abc").out()).startsWith("[").contains("\"index\" : 7");
  }

  @Test
  void anUnknownIdEndsWithOneAndOneLine() {
    Said said = run("why", "abc");
    assertThat(said.exit()).isEqualTo(1);
    assertThat(said.err())
        .isEqualTo("skep: no task, service, stack, node, volume or container is called abc\n");
  }

  @Test
  void aRefusalIsPrintedInTheDaemonsWords() {
    answers.put("/skep/v1/why/any/abc", new Answer(503, "{\"message\":\"swarm is locked\"}"));
    Said said = run("why", "abc");
    assertThat(said).isEqualTo(new Said(1, "", "skep: swarm is locked\n"));
  }

  @Test
  void logPrintsEachEventAndPassesItsFilters() {
    answers.put("/skep/v1/events", new Answer(200, ": hello\n\nid: 7\ndata: " + EVENT + "\n\n"));
    Said said = run("log", "--json", "--service", "a b", "--since", "2026-02-01T10:00:00Z");
    assertThat(said.out()).isEqualTo(EVENT + "\n");
    assertThat(asked)
        .containsExactly(
            "/skep/v1/retention",
            "/skep/v1/events?after=0&service=a%20b&since=2026-02-01T10%3A00%3A00Z");
  }

  @Test
  void logForPeopleIsOneLineAnEvent() {
    String told =
        "{\"index\":7,\"time\":\"2026-03-01T12:00:00.123Z\",\"told\":{\"by\":\"dispatcher\","
            + "\"subject\":\"node m1\",\"what\":\"ready -> down\"}}";
    answers.put("/skep/v1/events", new Answer(200, "id: 7\ndata: " + told + "\n\n"));
    assertThat(run("log").out())
        .matches("      7  2026-03-0. ..:00:00  dispatcher {8}node m1 {23}ready -> down\n");
    assertThat(asked).containsExactly("/skep/v1/retention", "/skep/v1/events?after=0&told=true");
  }

  @Test
  void revisionsShowWhatChanged() {
    answers.put(
        "/skep/v1/services/web/revisions",
        new Answer(
            200,
            """
            {"revisions":[{"revision":2,"time":"2026-03-01T12:00:00Z","origin":"updated",
             "principal":"user:root(0)@abc","changed":"replicas 1 -> 2"}]}\
            """));
    assertThat(run("revisions", "web").out().lines().toList().getLast())
        .matches("2 {9}2026-03-0. ..:00:00  root  updated  - {8}replicas 1 -> 2");
    assertThat(run("revisions", "web", "--json").out())
        .startsWith("{\n  \"revisions\" : [ {\n    \"revision\" : 2,\n")
        .endsWith("\"replicas 1 -> 2\"\n  } ]\n}\n");
  }

  @Test
  void aRollbackDoesNotReturnToAnUpdateThatHasFailed() {
    answers.put(
        "/skep/v1/services/web/revisions",
        new Answer(
            200,
            "{\"revisions\":[{\"revision\":3,\"sameAs\":1,\"principal\":\"system:orchestrator\"}]}"));
    assertThat(run("rollback", "web").err()).contains("already rolled back, by revision 3");
    assertThat(asked).hasSize(1);
  }

  @Test
  void diffShowsEachObjectThatDiffers() {
    answers.put(
        "/skep/v1/diff",
        new Answer(
            200,
            """
            {"from":3,"to":9,"changes":[{"kind":"service","id":"abc","name":"web","how":"changed",
             "changed":"replicas 1 -> 2"}]}\
            """));
    assertThat(run("diff", "--from", "3", "--to", "2026-03-01", "--service", "a b").out())
        .endsWith("\nservice  web   changed  replicas 1 -> 2\n");
    assertThat(asked.getFirst())
        .startsWith("/skep/v1/diff?from=3&to=2026-0")
        .endsWith("&service=a%20b");
  }

  @Test
  void statsRoundsSharesDownAndSaysWhatHasNotRecovered() {
    answers.put(
        "/skep/v1/stats",
        new Answer(
            200,
            """
            {"weeks":[{"service":"web","week":"2026-W09","availability":0.9999999,"completeness":1,
             "restarts":3,"updates":4,"failedUpdates":1,"recoveries":2,"medianRecoverySeconds":4.25,
             "longestRecoverySeconds":190,"failingSince":"2026-03-01T12:00:00Z"},
             {"service":"job","week":"2026-W09","restarts":1,"updates":0,"failedUpdates":0,
             "recoveries":0}]}\
            """));
    List<String> lines =
        run("stats", "--service", "a b", "--since", "2026-03-01").out().lines().toList();
    assertThat(lines.get(1))
        .matches(
            "web {6}2026-W09  99.999 %   100.000 %  3 {9}4, 1 failed  4.3s, at most 3m10s,"
                + " failing since 2026-03-0. ..:00:00");
    assertThat(lines.get(2))
        .isEqualTo("job      2026-W09  -          -          1         0            -");
    assertThat(asked.getFirst()).startsWith("/skep/v1/stats?service=a%20b&since=2026-0");
  }

  @Test
  void whatIfAsksForTheChangesAndShowsTheReport(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("web.json"), "{\"Name\":\"web\"}");
    answers.put(
        "/skep/v1/what-if",
        new Answer(
            200,
            """
            data: {"percent":40}

            data: {"report":{"from":"2026-03-01T12:00:00Z","to":"2026-03-01T13:00:00Z","events":9,\
            "fidelity":{"placements":3,"same":3},"waits":[{"task":"web.1","was":0.0,"would":65.2,\
            "reason":"no suitable node","open":true}]}}

            """));
    Said said =
        run(
            "what-if",
            "--from",
            "3",
            "--without-node",
            "a,b",
            "--add-nodes",
            "3:1.5cpu:512m",
            "--spec",
            "web=" + file);
    assertThat(said.err()).isEmpty();
    assertThat(said.out())
        .contains("Without changes, the replay places 3 of 3 tasks as recorded.\n")
        .endsWith("\nweb.1  0s      1m 5s       waits       no suitable node\n");
    assertThat(bodies)
        .containsExactly(
            "{\"from\":\"3\",\"withoutNodes\":[\"a\",\"b\"],\"addNodes\":[{\"count\":3,"
                + "\"nanoCpus\":1500000000,\"memoryBytes\":536870912}],"
                + "\"specs\":{\"web\":{\"Name\":\"web\"}}}");
  }

  @Test
  void anEmptyFileIsNotTakenForTheWishToGetANewSecret(@TempDir Path directory) throws IOException {
    String file = Files.writeString(directory.resolve("secret"), "\r\n").toString();
    assertThat(
            run(
                    "subscription",
                    "create",
                    "ci",
                    "--webhook",
                    "http://127.0.0.1/",
                    "--secret-file",
                    file)
                .err())
        .contains(file + " is empty");
  }

  @Test
  void whatIfPrintsTheErrorAtTheEndOfItsProgress() {
    answers.put("/skep/v1/what-if", new Answer(200, "data: {\"error\":\"too long\"}\n\n"));
    assertThat(run("what-if", "--from", "3")).isEqualTo(new Said(1, "", "skep: too long\n"));
    assertThat(run("what-if", "--from", "3", "--add-nodes", "3").err())
        .isEqualTo("skep: add-nodes: 3 (expected: COUNT:CPUS:MEMORY as 3:4cpu:8g)\n");
  }

  @Test
  void undoShowsItsStepsAndDoesThemOnlyIfToldTo() {
    answers.put(
        "/skep/v1/undo",
        new Answer(
            200,
            """
            {"steps":[{"action":"create","kind":"network","id":"old","name":"n","changed":"",
             "method":"POST","path":"/networks/create","body":{"Name":"n"}},
             {"action":"update","kind":"service","id":"s","name":"web","changed":"replicas 2 -> 1",
             "method":"POST","path":"/services/s/update?version=4","body":{"Net":"old"}}],
             "conflicts":[]}\
            """));
    answers.put("/networks/create", new Answer(201, "{\"Id\":\"new\"}"));
    answers.put("/services/s/update", new Answer(200, "{}"));
    String steps = "create network n\nupdate service web: replicas 2 -> 1\n";
    assertThat(run("undo", "r1").out())
        .isEqualTo(steps + "Nothing was done yet; add --yes to do it.\n");
    assertThat(asked).containsExactly("/skep/v1/undo?request=r1");
    assertThat(run("undo", "--yes", "r1")).isEqualTo(new Said(0, steps + "done\n", ""));
    assertThat(asked).endsWith("/networks/create", "/services/s/update?version=4");
  }

  @Test
  void undoDoesNothingIfThereAreConflicts() {
    answers.put(
        "/skep/v1/undo",
        new Answer(200, "{\"steps\":[],\"conflicts\":[\"service web was removed since\"]}"));
    assertThat(run("undo", "--yes", "r1"))
        .isEqualTo(
            new Said(
                1,
                "conflict: service web was removed since\n",
                "skep: nothing was done, because of conflicts\n"));
  }

  @Test
  void timelinePutsEachEventBelowItsCause() throws IOException {
    List<JsonNode> events = new ArrayList<>();
    for (String each : List.of("4 command:r", "5 event:1", "6 event:4", "7 event:5", "8 event:6")) {
      String[] words = each.split(" ", 2);
      events.add(
          PlainJson.MAPPER.readTree(
              """
              {"index":%s,"time":"now","cause":"%s x","told":{"subject":"web","what":"new"}}\
              """
                  .formatted(words[0], words[1])
                  .replace(" x\"", words[1].startsWith("command") ? " x\"" : "\"")));
    }
    assertThat(TimelineCommand.lines(events))
        .containsExactly(
            "      4  now  web  new",
            "      6  now    web  new",
            "      8  now      web  new",
            "      5  now  web  new",
            "      7  now    web  new");
    assertThat(TimelineCommand.isFailure("running -> failed  (exit 1)")).isTrue();
    assertThat(TimelineCommand.isFailure("ready -> running")).isFalse();
  }

  @Test
  void atAddsTheMomentToACopyOfTheUsersConfiguration(@TempDir Path folder) throws IOException {
    Path users = Files.createDirectory(folder.resolve("users"));
    Files.writeString(users.resolve("config.json"), "{\"HttpHeaders\":{\"A\":\"b\"},\"auths\":{}}");
    Files.createDirectory(users.resolve("cli-plugins"));
    Path copy = Files.createDirectory(folder.resolve("copy"));
    new DockerConfig(users).copyTo(copy, Map.of(PastMoment.HEADER, "7"));
    assertThat(copy.resolve("config.json"))
        .hasContent("{\"HttpHeaders\":{\"A\":\"b\",\"X-Skep-As-Of\":\"7\"},\"auths\":{}}");
    assertThat(copy.resolve("cli-plugins")).isSymbolicLink();
  }

  @Test
  void explainTellsTwoNodesOfOneNameApart() {
    answers.put(
        "/skep/v1/tasks/web.1/explain",
        new Answer(
            200,
            """
            {"name":"web.1 (jf7pk0q)","state":"pending","source":"present",
             "nodes":[{"id":"aaaaaaaaaa","hostname":"m",
                       "filters":[{"passes":false,"reason":"drained"}]},
                      {"id":"bbbbbbbbbb","hostname":"m","filters":[{"passes":true}]}]}\
            """));
    assertThat(run("explain", "web.1").out())
        .startsWith("web.1 (jf7pk0q): PENDING\n")
        .containsPattern("m \\(aaaaaaa\\) .* drained\n")
        .containsPattern("m \\(bbbbbbb\\) .* fits\n");
  }

  @Test
  void netCheckSaysWhatIsBrokenBetweenWhichNodesAndWhatToDo() {
    answers.put("/skep/v1/networks/check", new Answer(200, "{\"nodes\":3,\"faults\":[]}"));
    assertThat(run("net", "check")).isEqualTo(new Said(0, "All is well between 3 nodes.\n", ""));
    answers.put(
        "/skep/v1/networks/check",
        new Answer(
            200,
            """
            {"nodes":3,"faults":[{"from":"h1","to":"h2","problem":"closed","remedy":"open it"},
             {"from":"h3","problem":"is down","remedy":"start it"}]}\
            """));
    Said said = run("net", "check");
    assertThat(said.exit()).isEqualTo(1);
    assertThat(said.out())
        .isEqualTo(
            """
            FROM  TO  PROBLEM  WHAT TO DO
            h1    h2  closed   open it
            h3    -   is down  start it
            """);
  }

  @Test
  void netTraceShowsWhereAConnectionEnds() {
    answers.put(
        "/skep/v1/networks/trace",
        new Answer(
            200,
            """
            {"works":false,"steps":[{"works":true,"node":"h1","text":"web.1 runs here"},
             {"works":false,"text":"no service publishes port 8080/tcp"}]}\
            """));
    Said said = run("net", "trace", "web.1", ":8080");
    assertThat(said.exit()).isEqualTo(1);
    assertThat(said.out().lines().skip(1))
        .containsExactly(
            "ok      h1    web.1 runs here", "BROKEN  -     no service publishes port 8080/tcp");
    assertThat(asked).contains("/skep/v1/networks/trace?from=web.1&to=%3A8080");
  }

  @Test
  void healthIsOneWhenTheDaemonIsIll() {
    answers.put("/skep/v1/health", new Answer(503, "{\"message\":\"disk full\"}"));
    assertThat(run("health")).isEqualTo(new Said(1, "", "skep: disk full\n"));
  }

  /**
   * The response contains the state of each part even if its status is an error, so it must be
   * shown.
   */
  @Test
  void healthShowsEachPartThoughTheDaemonIsIll() {
    answers.put(
        "/skep/v1/health",
        new Answer(
            503,
            "{\"status\":\"degraded\",\"message\":\"Start it.\","
                + "\"parts\":{\"api\":\"ok\",\"engine\":\"Start it.\"}}"));
    assertThat(run("health"))
        .isEqualTo(new Said(1, "engine       Start it.\napi          ok\nNext: skep doctor\n", ""));
  }

  @ParameterizedTest
  @CsvSource({
    "healthy, 2 of 2 tasks run, true",
    "degraded, web.2 has ended: task: non-zero exit (137), true",
    "failing, web.2 has ended: task: non-zero exit (1), false"
  })
  void whyMarksTheOutputOfAnotherKindOfFailure(String state, String reason, boolean isMarked) {
    String story =
        """
        {"subject":"service web","service":"s1","reason":"%s","health":{"state":"%s"}}
        """
            .formatted(reason, state);
    answers.put("/skep/v1/why/any/web", new Answer(200, story));
    answers.put(
        "/skep/v1/services/s1/output",
        new Answer(
            200,
            """
            {"tasks":[{"task":"t1","time":"2026-01-01T00:00:00Z","error":"task: non-zero exit (1)",
                       "lines":[{"text":"no flask"}]}]}
            """));
    String out = run("why", "web").out();
    assertThat(out).contains("| no flask");
    assertThat(out.contains("An earlier failure")).isEqualTo(isMarked);
  }

  @Test
  void healthBeginsWithTheFaultAndEndsWithItsRemedy() {
    answers.put(
        "/skep/v1/health",
        new Answer(
            200,
            """
            {"status":"ok","parts":{"managers":"ok"},"duties":[{"name":"a","state":"running"}],
             "nodes":[{"name":"m3","health":{"state":"failing","reason":"it is down"}}]}
            """));
    assertThat(run("health").out()).endsWith("Next: docker node ls\n");
    answers.put("/skep/v1/why/node/m3", new Answer(200, "{\"next\":[\"systemctl start skep\"]}"));
    assertThat(run("health").out().lines())
        .containsExactly(
            "node         m3 is failing: it is down",
            "ok           The daemon and the engine of this node work.",
            "managers     ok",
            "Next: systemctl start skep");
    assertThat(run("health", "--all").out()).containsPattern("duty +a +running");
  }

  @Test
  void versionNamesBothSides() {
    answers.put("/version", new Answer(200, "{\"Version\":\"1.2\",\"ApiVersion\":\"1.47\"}"));
    assertThat(run("version").out()).contains("Client: skep", "Server: 1.2", "API: 1.47");
    assertThat(run("version", "--json").out()).contains("\"Client\"", "\"ApiVersion\" : \"1.47\"");
  }

  @Test
  void aRequestIsSentAsItIsAndItsAnswerPrinted() {
    answers.put("/swarm/init", new Answer(200, "\"abc\"\n"));
    assertThat(run("api", "post", "/swarm/init", "--data", "{}"))
        .isEqualTo(new Said(0, "\"abc\"\n", ""));
    assertThat(run("api", "GET", "/nothing")).isEqualTo(new Said(1, "", "skep: no such object\n"));
  }

  @Test
  void noDaemonIsSaidInOneLine() {
    Said said = run("health", "--host", "unix:///nonexistent/skep.sock");
    assertThat(said.exit()).isEqualTo(1);
    assertThat(said.err())
        .startsWith("skep: cannot connect to the Skep daemon at unix:///nonexistent/skep.sock")
        .hasLineCount(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"frobnicate", "log --frob", "why", "health --host ftp://x"})
  void misuseEndsWithOneAndOneLine(String line) {
    Said said = execute(line.split(" "));
    assertThat(said.exit()).isEqualTo(1);
    assertThat(said.err()).startsWith("skep: ").hasLineCount(1);
  }

  @Test
  void theHelpOfAMisspeltCommandIsAnError() {
    assertThat(execute("dran", "--help").err()).contains("'dran', did you mean 'drain'?");
  }

  @Test
  void aServiceWithoutItsStackGetsAHint() {
    answers.put("/services", new Answer(200, "[{\"Spec\":{\"Name\":\"shop_web\"}}]"));
    assertThat(run("why", "web").err()).endsWith("did you mean shop_web?\n");
    answers.put("/skep/v1/events", new Answer(200, ": hello\n\n"));
    assertThat(run("log", "--service", "web").err()).contains("no event of web", "STACK_NAME");
    assertThat(run("log", "--service", "web", "--after", "7")).isEqualTo(new Said(0, "", ""));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          why shop_wbe        | /why/any/shop_wbe          | service shop_wbe | did you mean shop_web?
          why shpo            | /why/any/shpo              | service shpo     | did you mean shop?
          output web          | /services/web/output       | service web      | did you mean shop_web?
          run -T web -- ls    | /services/web/run          | service web      | did you mean shop_web?
          revisions web       | /services/web/revisions    | service web      | did you mean shop_web?
          revisions shop      | /services/shop/revisions   | service shop     | such as shop_web
          revisions other     | /services/other/revisions  | service other    | service other not found
          rollback shop       | /services/shop/revisions   | service shop     | 'skep undo --stack shop'
          history node hots1  | /history/node/hots1        | node hots1       | did you mean host1?
          """)
  void anUnknownNameLeadsToWhatWasMeant(String line, String path, String unknown, String end) {
    String services =
        """
        [{"Spec":{"Name":"shop_web","Labels":{"com.docker.stack.namespace":"shop"}}}]
        """;
    answers.put("/services", new Answer(200, services));
    answers.put("/nodes", new Answer(200, "[{\"Description\":{\"Hostname\":\"host1\"}}]"));
    answers.put("/skep/v1" + path, new Answer(404, "{\"message\":\"" + unknown + " not found\"}"));
    List<String> words = new ArrayList<>(List.of(line.split(" ")));
    words.addAll(1, List.of("-H", "tcp://127.0.0.1:" + server.getAddress().getPort()));
    assertThat(execute(words.toArray(String[]::new)).err().strip()).endsWith(end);
  }

  @Test
  void psMarksTheContainersOfANodeThatIsDown() {
    String rows =
        """
        {"rows":[{"id":"n1","state":"down"},{"id":"n2","state":"ready"},
         {"container":"a","name":"web.1","node":"n1","state":"running"},
         {"container":"b","name":"web.2","node":"n2","state":"running"}]}
        """;
    answers.put("/skep/v1/overview", new Answer(200, rows));
    assertThat(run("ps").out()).containsPattern("web.1.*node down").containsOnlyOnce("node down");
    assertThat(run("ps", "--json").out()).doesNotContain("node down");
  }

  @Test
  void aTeamIsToldWhichHealthItMayAskFor() {
    answers.put("/skep/v1/health", new Answer(403, "{\"message\":\"unix:a lacks read:swarm\"}"));
    assertThat(run("health").err()).endsWith("skep health --services\n");
  }

  @Test
  void aMisspeltCommandIsToldTheOneThatWasMeant() {
    assertThat(execute("revision", "web").err())
        .isEqualTo(
            "skep: unknown command or option 'revision', did you mean 'revisions'?"
                + " (see 'skep --help')\n");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "log",
        "why",
        "explain",
        "plan",
        "revisions",
        "export",
        "verify",
        "subscription",
        "token",
        "move",
        "health",
        "version",
        "api"
      })
  void everyCommandHasHelp(String command) {
    Said said = command.isEmpty() ? execute("--help") : execute(command, "--help");
    assertThat(said.exit()).isZero();
    assertThat(said.out()).startsWith("Usage: skep");
  }

  @Test
  void theVersionIsShownWithoutADaemon() {
    assertThat(execute("--version").out()).startsWith("skep ");
  }

  private Said run(String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    if (!all.contains("--host")) {
      all.addAll(List.of("--host", "tcp://127.0.0.1:" + server.getAddress().getPort()));
    }
    return execute(all.toArray(String[]::new));
  }

  private static Said execute(String... arguments) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    CommandLine command =
        Main.commandLine().setOut(new PrintWriter(out)).setErr(new PrintWriter(err));
    return new Said(command.execute(arguments), out.toString(), err.toString());
  }

  @Test
  void aNewTokenIsPrintedAlone() {
    answers.put("/skep/v1/tokens", new Answer(201, "{\"id\":\"t1\",\"token\":\"SWMTKN-1-a-b\"}"));

    Said said = run("token", "create", "--role", "worker", "--ttl", "1h", "--uses", "1");

    assertThat(said.exit()).isZero();
    assertThat(said.out()).isEqualTo("SWMTKN-1-a-b\n");
  }

  @Test
  void aLifetimeThatIsNoneIsRefusedBeforeAnythingIsAsked() {
    Said said = run("token", "create", "--ttl", "soon");

    assertThat(said.exit()).isEqualTo(1);
    assertThat(said.err())
        .isEqualTo("skep: ttl: soon (expected: a duration such as 30m, 1h30m or 7d)\n");
    assertThat(asked).isEmpty();
  }

  @Test
  void tokensAreListedWithTheirUses() {
    answers.put(
        "/skep/v1/tokens",
        new Answer(
            200,
            "{\"tokens\":[{\"id\":\"t1\",\"role\":\"worker\",\"uses\":3,\"usedBy\":[\"n1\"],"
                + "\"expiresAt\":\"2026-03-01T12:00:00.123Z\",\"open\":true}]}"));

    assertThat(run("token", "ls").out()).contains("t1", "worker", "1/3", "2026-03-01T12:00:00Z");
  }

  @Test
  void aNewWebhookPrintsItsSecretAlone() {
    answers.put("/skep/v1/subscriptions", new Answer(201, "{\"secret\":\"whsec_abc\"}"));
    assertThat(run("subscription", "create", "ci", "--webhook", "http://h/").out())
        .isEqualTo("whsec_abc\n");
    assertThat(run("subscription", "create", "ci", "--retry", "1h").err())
        .isEqualTo("skep: --retry and --secret-file need --webhook\n");
  }

  @Test
  void subscriptionsAreListedWithWhatIsWrongWithThem() {
    answers.put(
        "/skep/v1/subscriptions",
        new Answer(
            200,
            """
            {"subscriptions":[{"name":"a","cursor":7},{"name":"ci","cursor":9,"stopped":"gone",
             "webhook":{"url":"http://h/"},"undelivered":[{"index":8}]}]}\
            """));
    assertThat(run("subscription", "ls").out())
        .isEqualTo(
            """
            NAME  UP TO  UNDELIVERED  WEBHOOK    STATE
            a     7      0            -          active
            ci    9      1            http://h/  stopped: gone
            """);
  }

  /** The last message has no data; it says that all events up to there were filtered out. */
  @Test
  void readAcknowledgesWhatItHasPrinted() {
    String event = "{\"data\":" + EVENT + "}";
    answers.put(
        "/skep/v1/subscriptions/ci/events",
        new Answer(200, "id: 7\ndata: " + event + "\n\nid: 9\n\n"));
    answers.put("/skep/v1/subscriptions/ci/ack", new Answer(200, ""));
    assertThat(run("subscription", "read", "ci", "--json").out()).isEqualTo(event + "\n");
    assertThat(asked)
        .containsExactly(
            "/skep/v1/subscriptions/ci/events?told=true", "/skep/v1/subscriptions/ci/ack?index=9");
    asked.clear();
    assertThat(run("subscription", "read", "ci", "--peek").exit()).isZero();
    assertThat(asked).hasSize(1);
  }

  private void answer(HttpExchange exchange) throws IOException {
    asked.add(exchange.getRequestURI().toString());
    bodies.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
    String path = exchange.getRequestURI().getPath();
    Answer answer = answers.getOrDefault(path, new Answer(404, "{\"message\":\"no such object\"}"));
    byte[] body = answer.body().getBytes(StandardCharsets.UTF_8);
    exchange.sendResponseHeaders(answer.status(), body.length);
    exchange.getResponseBody().write(body);
    exchange.close();
  }
}
