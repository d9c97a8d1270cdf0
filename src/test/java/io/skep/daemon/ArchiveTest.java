package io.skep.daemon;

import static io.skep.daemon.ArchivedSwarms.awaitArchived;
import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.audit.archive.Archive;
import io.skep.audit.archive.Piece;
import io.skep.cli.Main;
import io.skep.cli.client.ArchiveServer;
import io.skep.external.files.AgeKeys;
import io.skep.external.files.Directories;
import io.skep.model.SealedBytes;
import io.skep.model.SecretId;
import io.skep.testbed.LocalDaemon;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Old history moves to the archive, in whole daemons. */
@Tag("integration")
final class ArchiveTest {
  @TempDir private Path folder;
  private ArchivedSwarms swarms;

  @BeforeEach
  void prepare() throws IOException, GeneralSecurityException {
    swarms = new ArchivedSwarms(folder);
  }

  @AfterEach
  void stop() {
    swarms.close();
  }

  private String file(String name) {
    return folder.resolve(name).toString();
  }

  @Test
  void theSwarmGoesOnAndTheArchiveHasTheRest() throws IOException {
    LocalDaemon manager = swarms.start("manager");
    manager.init();
    manager.create("web");
    manager.create("gone");
    String task =
        manager.awaitRunning(2).stream()
            .filter(each -> each.path("ServiceID").equals(manager.get("/services/web").path("ID")))
            .findFirst()
            .orElseThrow()
            .path("ID")
            .asText();
    String early = manager.get("/services/gone").at("/Version/Index").asText();
    Instant monday = Instant.now();
    manager.skep("export", "--out", file("monday")).orThrow();
    manager.skep("api", "DELETE", "/services/gone").orThrow();
    swarms.revise("web", 130);
    // Pieces end at multiples of 256, and leave as many events in the log. Each of these two steps
    // allows only one end, wherever a round of the archive falls.
    swarms.churn(220);
    long first = awaitArchived(manager, 256);
    swarms.churn(260);
    long archived = awaitArchived(manager, 768);
    await()
        .untilAsserted(
            () ->
                assertThat(
                        manager
                            .skep("log")
                            .orThrow()
                            .lines()
                            .filter(line -> line.contains("service gone")))
                    .isEmpty());

    for (String show : List.of("highlights", "actions", "all")) {
      JsonNode page = manager.get("/skep/v1/timeline?show=" + show);
      assertThat(page.path("after").asLong())
          .isGreaterThanOrEqualTo(page.at("/oldest/index").asLong());
    }
    assertThat(manager.skep("retention").orThrow())
        .contains("Events 1 to " + archived + " are in the archive.")
        .doesNotContain("lost");
    assertThat(manager.skep("log").orThrow())
        .containsSubsequence("service web", "events up to " + archived + " are in the archive");
    assertThat(manager.skep("why", task).orThrow()).contains("web.1", "created web");
    assertThat(manager.skep("revisions", "web").orThrow()).contains("label revision 130 -> 131");
    assertThat(manager.skep("revisions", "web", "--limit", "500").err())
        .contains("skep log --archive")
        .doesNotContain("--before");
    Ran revisions = manager.skep("revisions", "web", "--all");
    assertThat(revisions.out().lines().toList().get(1)).endsWith("the archive has the differences");
    assertThat(List.of(revisions.err(), manager.skep("log", "--service", "gone").err()))
        .allMatch(note -> note.contains("up to event " + archived + " of"));
    assertThat(manager.skep("log", "--since", "" + (archived + 1)).err()).isEmpty();
    assertThat(manager.skep("undo").orThrow()).doesNotContain("service web");
    assertThat(manager.skep("rollback", "web", "--revision", "5").err())
        .contains("revision 5 of service web is in the archive");
    assertThat(manager.skep("api", "GET", "/services?asOf=" + early).err())
        .contains("only in the archive");
    assertThat(manager.skep("api", "GET", "/services?asOf=" + monday).err())
        .contains("the swarm at " + monday.toString().substring(0, 19));
    assertThat(manager.skep("why", "gone").err()).contains("only in the archive");
    assertThat(
            manager
                .skep(
                    "api",
                    "GET",
                    "/events?filters=%7B%22scope%22%3A%5B%22swarm%22%5D%7D&since=1&until="
                        + Instant.now().getEpochSecond())
                .orThrow())
        .contains("passing");

    manager.skep("export", "--out", file("friday")).orThrow();
    assertThat(
            LocalDaemon.run(
                    Main.commandLine(), "verify", file("friday"), "--against", file("monday"))
                .err())
        .contains("which is in the archive");
    assertThat(swarms.offline("verify", file("friday"), "--against", file("monday")).orThrow())
        .contains(swarms.pieces().size() + " pieces of the archive");
    List<String> lines = swarms.offline("log").orThrow().lines().toList();
    assertThat(lines).hasSize((int) archived).anyMatch(line -> line.contains("service gone"));
    assertThat(swarms.offline("log", "--service", "web", "--commands").orThrow().lines())
        .hasSize(131);
    assertThat(swarms.offline("log", "--since", "" + first, "--until", "" + (first + 2)).orThrow())
        .hasLineCount(3);
    assertThat(swarms.offline("log", "--since", "" + (archived + 1)).err())
        .contains("is after the archive");
    assertThat(atMoment(early, "/services").findValuesAsText("Name"))
        .containsExactlyInAnyOrder("web", "gone");
    assertThat(atMoment("" + (first + 1), "/services/web").at("/Spec/Labels/revision").asText())
        .isEqualTo("131");

    manager.skep("backup", file("backup"), "-R", file("recipients")).orThrow();
    manager.close();
    Directories.delete(folder.resolve("manager/swarm/tree"));
    LocalDaemon again = swarms.start("manager");
    again.skep("rollback", "web", "--revision", "120").orThrow();
    assertThat(again.get("/services/web").at("/Spec/Labels/revision").asText()).isEqualTo("120");
    again.skep("export", "--out", file("saturday")).orThrow();
    swarms.offline("verify", file("saturday"), "--against", file("friday")).orThrow();
    again.close();

    swarms.restore("restored", file("backup"), "--at", "" + (archived + 1)).orThrow();
    LocalDaemon restored = swarms.start("restored");
    restored.awaitRunning(1);
    assertThat(restored.skep("revisions", "web").orThrow()).contains("label revision 130 -> 131");
    await().until(() -> restored.skep("doctor").out().contains("is the archive of another swarm"));
    assertThat(swarms.restore("old", file("backup"), "--at", early).err())
        .contains("is in the archive");
    assertThat(swarms.restore("exported", "--export", file("friday")).orThrow())
        .contains("services: 1");
    assertThat(
            swarms
                .restore(
                    "piece",
                    "--export",
                    "" + swarms.archive.resolve(swarms.pieces().getLast().name()))
                .orThrow())
        .contains("after event " + archived);

    strayPiecesAreNamed();
    missingAndDamagedPiecesAreNamed();
  }

  private JsonNode atMoment(String index, String path) throws IOException {
    Archive archive = Archive.open(swarms.archive, AgeKeys.secretKeys(swarms.key));
    Piece piece =
        archive.chain().stream()
            .filter(each -> each.lastIndex() >= Long.parseLong(index))
            .findFirst()
            .orElseThrow();
    try (ArchiveServer server = ArchiveServer.load()) {
      String host = "unix://" + server.serve(archive, piece, index).socket();
      assertThat(
              LocalDaemon.run(Main.commandLine(), "api", "DELETE", "/services/web", "-H", host)
                  .err())
          .contains("an archive can only be read");
      assertThat(LocalDaemon.run(Main.commandLine(), "why", "web", "-H", host).orThrow())
          .contains("service web");
      return LocalDaemon.json(
          LocalDaemon.run(Main.commandLine(), "api", "GET", path, "-H", host).orThrow());
    }
  }

  private void strayPiecesAreNamed() throws IOException {
    Path first = swarms.archive.resolve(swarms.pieces().getFirst().name());
    Piece real = swarms.pieces().getLast();
    Piece stray =
        new Piece(real.firstIndex(), real.lastIndex(), real.time().plusSeconds(1), "00000000");
    Path copy = Files.copy(first, swarms.archive.resolve(stray.name()));
    assertThat(swarms.offline("log").err()).contains(real.name(), stray + " has the events 1 to");

    Files.copy(swarms.archive.resolve(real.name()), copy, StandardCopyOption.REPLACE_EXISTING);
    assertThat(
            List.of(
                swarms.offline("at", "" + real.lastIndex(), "true").err(),
                swarms.offline("verify").err()))
        .allMatch(words -> words.contains(real.name()) && words.contains("of another history"));
    Files.delete(copy);

    Piece oldest = swarms.pieces().getFirst();
    Piece rival = new Piece(1, oldest.lastIndex(), oldest.time().plusSeconds(1), "00000000");
    Files.copy(first, swarms.archive.resolve(rival.name()));
    Ran followed = swarms.offline("log", "--until", "3");
    assertThat(followed.orThrow()).hasLineCount(3);
    assertThat(followed.err()).contains("up to " + rival.name());
    Files.delete(swarms.archive.resolve(rival.name()));
  }

  private void missingAndDamagedPiecesAreNamed() throws IOException {
    Piece first = swarms.pieces().getFirst();
    Piece last = swarms.pieces().getLast();
    byte[] bytes = Files.readAllBytes(swarms.archive.resolve(last.name()));
    Files.move(swarms.archive.resolve(first.name()), folder.resolve("aside"));
    assertThat(swarms.offline("verify").err()).contains(first + " is missing");
    Ran partly = swarms.offline("log");
    assertThat(partly.exit()).isOne();
    assertThat(partly.err()).contains("no piece has the events 1 to " + first.lastIndex());
    assertThat(partly.out().lines()).hasSize((int) (last.lastIndex() - first.lastIndex()));
    assertThat(swarms.offline("at", "5", "true").err()).contains("no piece has the events 1 to");

    Files.move(folder.resolve("aside"), swarms.archive.resolve(first.name()));
    bytes[bytes.length / 2] ^= 1;
    Files.write(swarms.archive.resolve(last.name()), bytes);
    assertThat(swarms.offline("verify", file("friday")).err())
        .contains(last + " is damaged")
        .doesNotContain(first.name());
    Files.copy(
        swarms.archive.resolve(first.name()),
        swarms.archive.resolve(last.name()),
        StandardCopyOption.REPLACE_EXISTING);
    assertThat(swarms.offline("verify", file("friday")).err())
        .contains(last + " has the events 1 to " + first.lastIndex());
  }

  @Test
  void nothingLeavesWhileTheArchiveCannotBeUsed() throws IOException {
    LocalDaemon manager = swarms.start("manager");
    manager.init();
    swarms.churn(300);
    long archived = awaitArchived(manager, 256);

    Files.move(swarms.archive, folder.resolve("unmounted"));
    Files.createDirectory(swarms.archive);
    swarms.churn(300);
    await()
        .until(
            () ->
                manager
                    .skep("doctor")
                    .out()
                    .contains("is not the directory of the earlier pieces"));
    assertThat(swarms.archive).isEmptyDirectory();
    manager.close();

    LocalDaemon unset =
        swarms.start("manager", "skep.retention.archive = \"\"", "skep.api.key-memory = 1s");
    await()
        .until(
            () ->
                unset.skep("doctor").out().contains("this manager has no skep.retention.archive"));
    assertThat(unset.get("/skep/v1/retention").path("index").asLong()).isEqualTo(archived);
    unset.close();

    Files.delete(swarms.archive);
    Files.move(folder.resolve("unmounted"), swarms.archive);
    LocalDaemon mended = swarms.start("manager");
    long later = awaitArchived(mended, archived + 1);
    swarms.offline("verify").orThrow();
    mended.close();
    theLeaderMisses(swarms.pieces().get(1));

    LocalDaemon ended =
        swarms.start("manager", "skep.retention.archive = off", "skep.api.key-memory = 1s");
    await().until(() -> ended.get("/skep/v1/retention").path("removed").asLong() > 0);
    ended.close();
    LocalDaemon resumed = swarms.start("manager");
    swarms.churn(300);
    awaitArchived(resumed, later + 1);
    assertThat(swarms.offline("verify").orThrow()).contains("have no content");
    assertThat(swarms.offline("log").orThrow()).contains("removed the event's content");
  }

  private void theLeaderMisses(Piece piece) throws IOException {
    Files.move(swarms.archive.resolve(piece.name()), folder.resolve("aside"));
    LocalDaemon leader = swarms.start("manager");
    String warning = "has the events " + piece.firstIndex() + " to " + piece.lastIndex();
    await().until(() -> leader.skep("doctor").out().contains(warning));
    Files.move(folder.resolve("aside"), swarms.archive.resolve(piece.name()));
    await().until(() -> !leader.skep("doctor").out().contains(warning));
    leader.close();
  }

  @Test
  void managersThatAreNewOrWereAwayGoOnFromTheRecordedState() throws IOException {
    String often = "skep.raft-journal.checkpoint-bytes = 64 KiB";
    LocalDaemon first = swarms.start("first", often);
    String address = first.init();
    first.create("web");
    LocalDaemon second = swarms.start("second", often);
    second.join(first, address, "Manager");
    LocalDaemon away = swarms.start("away", often);
    away.join(first, address, "Manager");
    await().until(() -> first.get("/nodes").findValues("Reachability").size() == 3);
    away.skep("export", "--out", file("monday")).orThrow();
    away.close();

    String secret =
        first.post("/secrets/create", "{'Name':'s','Data':'aHVudGVyMg=='}").path("ID").asText();
    SealedBytes sealed =
        first
            .swarm()
            .view()
            .current()
            .shared()
            .secrets()
            .get(new SecretId(secret))
            .value()
            .sealed();
    first.skep("api", "DELETE", "/secrets/s").orThrow();
    swarms.revise("web", 120);
    swarms.churn(4_000);
    long archived = swarms.churnUntilArchived(second, 7_000);

    LocalDaemon back = swarms.start("away", often);
    LocalDaemon fresh = swarms.start("fresh", often);
    fresh.join(first, address, "Manager");
    for (LocalDaemon manager : List.of(back, fresh)) {
      awaitArchived(manager, archived);
      assertThat(manager.get("/services")).isEqualTo(first.get("/services"));
      await()
          .until(
              () ->
                  manager.swarm().secretBox().decryptPayload("secret|" + secret, sealed).isEmpty());
      manager.skep("export", "--out", file("friday")).orThrow();
      swarms.offline("verify", file("friday"), "--against", file("monday")).orThrow();
    }

    await()
        .until(
            () ->
                first.get("/nodes").findValuesAsText("Reachability").stream()
                        .filter("reachable"::equals)
                        .count()
                    == 4);
    LocalDaemon lost = swarms.leader();
    lost.close();
    List<LocalDaemon> left =
        Stream.of(fresh, back, second, first).filter(each -> !each.equals(lost)).toList();
    long before = swarms.leader().swarm().history().lastArchivedIndex();
    swarms.revise("web", 1);
    swarms.churnUntilArchived(left.getFirst(), before + 1);
    left.forEach(manager -> awaitArchived(manager, before + 1));
    assertThat(swarms.offline("verify", "--against", file("monday")).orThrow())
        .contains("pieces of the archive");
    assertThat(left)
        .extracting(manager -> manager.get("/services/web").at("/Spec/Labels/revision").asText())
        .containsOnly("122");
  }
}
