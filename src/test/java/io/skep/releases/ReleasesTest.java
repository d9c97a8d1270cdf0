package io.skep.releases;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.audit.proof.ExportedEvent;
import io.skep.audit.proof.VerificationException;
import io.skep.journal.EventNames;
import io.skep.journal.TermOpened;
import io.skep.model.Feature;
import io.skep.model.Release;
import io.skep.testbed.LocalDaemon;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The rules of {@code docs/dev/storage-format.md}, with the data directories that released versions
 * wrote.
 */
@Tag("integration")
@Tag("gate")
final class ReleasesTest {
  private static final String FINISH = "skep upgrade finish";

  @TempDir Path folder;

  static Stream<Kept> releases() {
    return Kept.all();
  }

  /** Builds between the first two releases wrote format 1 too, and more files. */
  @Test
  void theDataOfALaterBuildOfTheFirstFormatOpens() throws IOException {
    try (LocalDaemon daemon =
        new LocalDaemon(Kept.unpack(Kept.ALL.resolve("0.1.0.tar.gz"), folder))) {
      assertThat(daemon.get("/configs/page").at("/Spec/Data").asText()).isEqualTo("eA==");
      assertThat(daemon.get("/skep/v1/services/web/revisions").path("revisions")).hasSize(2);
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void theDataOpensWholeAndStaysReadableUntilTheUpgradeIsFinished(Kept release) throws IOException {
    Path data = release.data(folder);
    try (EmptyEngine engine = new EmptyEngine();
        LocalDaemon daemon = new LocalDaemon(data, engine.address());
        Exchanges api = new Exchanges(daemon.host())) {
      for (Kept.Exchange each : release.exchanges("stored.txt")) {
        api.run(
            each.request(),
            answer ->
                PromisesTest.requireAll(
                    each.request(), each.answer(), Shapes.values(answer.json())));
      }
      int format = daemon.get("/skep/v1/upgrade").path("format").asInt();
      assertThat(manifests(format))
          .filteredOn(name -> !name.equals("term-opened/1"))
          .containsExactlyInAnyOrderElementsOf(release.lines("events.txt"));
      daemon.create("new");
      daemon.skep("rollback", "web").orThrow();
      await().until(() -> daemon.skep("upgrade").out().contains(Release.CURRENT.version()));
      if (format == Release.V0_1.format()) {
        requireNewFeaturesRefused(daemon, api);
      }
      assertThat(daemon.skep("upgrade").out())
          .contains("Nodes can go back", "as far as Skep 0." + format + ".0.");
      assertThat(written(daemon))
          .contains("service-rolled-back/1")
          .isSubsetOf(release.lines("events.txt"));
      assertThat(daemon.get("/skep/v1/hosts").at("/0/missing").asText())
          .matches(Feature.HOST_LOAD.existsInFormat(format) ? "" : ".*upgrade.*");
      daemon.skep("upgrade", "finish").orThrow();
      assertThat(daemon.skep("log", "--commands", "--json").out())
          .containsPattern("\"principal\":\"user:.* POST /skep/v1/upgrade/finish");
      assertThat(daemon.get("/skep/v1/upgrade").path("format").asInt())
          .isEqualTo(Release.CURRENT.format());
      daemon.skep("subscription", "create", "later").orThrow();
      assertThat(daemon.skep("health").out()).doesNotContain(FINISH);
    }
    assertThat(data.resolve("swarm/format")).hasContent("" + Release.CURRENT.format());
    try (Stream<Path> files = Files.list(data.resolve("swarm/journal/store"))) {
      assertThat(files.filter(file -> file.toString().endsWith(".sst")).toList())
          .isNotEmpty()
          .allSatisfy(
              table -> {
                byte[] bytes = Files.readAllBytes(table);
                assertThat(bytes[bytes.length - 12])
                    .as("format_version in RocksDB's footer")
                    .isEqualTo((byte) 6);
              });
    }
    Files.writeString(data.resolve("swarm/format"), "99");
    assertThatThrownBy(() -> new LocalDaemon(data)).hasMessageContaining("has format 99");
  }

  /** A subscription once closed the way back to 0.1.0, while {@code skep upgrade} promised it. */
  private static void requireNewFeaturesRefused(LocalDaemon daemon, Exchanges api) {
    assertThat(daemon.skep("access", "enable").err()).contains(FINISH);
    assertThat(daemon.skep("subscription", "create", "early").err()).contains(FINISH);
    String reserving =
        "POST /networks/create {'Name':'n','Driver':'overlay','IPAM':{'Config':"
            + "[{'Subnet':'10.9.0.0/24','AuxiliaryAddresses':{'a':'10.9.0.9'}}]}}";
    assertThat(api.send(reserving.replace('\'', '"')).text()).contains(FINISH);
    assertThat(daemon.skep("health").out()).contains("docker exec", "retention", FINISH);
    api.run(
        "GET /tasks?filters={\"service\":{\"new\":true}} | until /0/Status/State running", _ -> {});
    api.send("POST /containers/new.1/exec {\"Cmd\":[\"date\"]}");
    await().untilAsserted(() -> assertThat(daemon.skep("log").out()).contains("'exec date'"));
  }

  @Test
  void theDoctorNamesWhoIsAffectedUntilTheUpgradeIsFinished() throws IOException {
    try (EmptyEngine engine = new EmptyEngine();
        LocalDaemon daemon = new LocalDaemon(new Kept("3278b6cb").data(folder), engine.address());
        LocalDaemon worker = new LocalDaemon(folder.resolve("worker"));
        Exchanges api = new Exchanges(daemon.host())) {
      var _ =
          api.run(
              "GET /skep/v1/upgrade | until /nodes/0/format " + Release.CURRENT.format(), _ -> {});
      daemon.post("/services/create", ScheduleRecorder.spec("nightly", "@daily", "a"));
      String proxy =
          "{'Name':'proxy','TaskTemplate':{'ContainerSpec':{'Image':'a','Mounts':[{'Type':'bind',"
              + "'Source':'/var/run/docker.sock','Target':'/s'}]}},'Mode':{'Replicated':{'Replicas':0}}}";
      daemon.post("/services/create", proxy);
      assertThat(daemon.get("/skep/v1/doctor").toString())
          .contains("no longer runs nightly;", "new tasks of proxy is", "--keep 1")
          .doesNotContain("a drain of", "five minutes", "Job nightly");
      daemon.post(
          "/services/create",
          "{'Name':'db','TaskTemplate':{'ContainerSpec':{'Image':'a:1',"
              + "'Mounts':[{'Type':'volume','Source':'rows','Target':'/rows'}]}}}");
      worker.join(daemon, "127.0.0.78:23778", "Worker");
      var _ =
          api.run(
              "GET /skep/v1/upgrade | until /nodes/1/format " + Release.CURRENT.format(), _ -> {});
      var _ =
          api.run(
              "GET /skep/v1/doctor",
              answer -> assertThat(answer.text()).contains("a drain of", "tasks of db wait five"));
      daemon.skep("upgrade", "finish").orThrow();
      assertThat(daemon.get("/skep/v1/doctor").toString()).doesNotContain("Since Skep 0.3.0");
    }
  }

  @Test
  void everyEventBelongsToAFormat() throws IOException {
    assertThat(EventNames.all())
        .filteredOn(name -> !name.equals("content-removed"))
        .isSubsetOf(
            manifests(Release.CURRENT.format()).stream().map(each -> each.split("/")[0]).toList());
  }

  private Set<String> written(LocalDaemon daemon) throws IOException {
    daemon.skep("export", "--out", folder + "/export").orThrow();
    Set<String> manifests = new TreeSet<>();
    try (InputStream in = Files.newInputStream(folder.resolve("export"))) {
      ExportedEvent.readAll(
          in,
          each -> {
            if (!each.event().entity().equals(TermOpened.PERSISTENCE_ID)) {
              manifests.add(each.event().manifest());
            }
          });
    } catch (VerificationException e) {
      throw new AssertionError(e);
    }
    return manifests;
  }

  private static List<String> manifests(int format) throws IOException {
    List<String> all = new ArrayList<>();
    for (int each = 1; each <= format; each++) {
      all.addAll(Files.readAllLines(Kept.ALL.resolve("format-" + each + ".txt")));
    }
    return all;
  }
}
