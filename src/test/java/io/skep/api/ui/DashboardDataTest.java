package io.skep.api.ui;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.model.spec.DataPolicy;
import io.skep.testbed.Browser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Local volumes and drains in Chromium, with two daemons whose engines keep volumes in folders. */
@Tag("integration")
final class DashboardDataTest {
  private static final List<String> IMAGES = List.of("db:1");

  @TempDir static Path folder;
  private static Browser browser;
  private static StagedNode alpha;
  private static StagedNode beta;
  private static String address;
  private static String admin;

  @BeforeAll
  static void start() throws IOException {
    browser = new Browser();
    alpha = new StagedNode(folder, "alpha", IMAGES);
    beta = new StagedNode(folder, "beta", IMAGES);
    alpha.keepVolumesIn(Files.createDirectory(folder.resolve("alpha-volumes")));
    beta.keepVolumesIn(Files.createDirectory(folder.resolve("beta-volumes")));
    address = alpha.daemon().init();
    beta.daemon().join(alpha.daemon(), address, "Worker");
    await().until(() -> get("/nodes").findValuesAsText("Hostname").size() == 2);
    skep("access", "enable");
    admin = tokenOf("adam", "admin");
    browser.open(alpha.daemon().post("/skep/v1/ui/links", "{}").get("url").asText());
    browser.see("header", "Services");
  }

  @AfterAll
  static void stop() {
    if (browser != null) {
      browser.close();
    }
    if (beta != null) {
      beta.close();
      alpha.close();
    }
  }

  @BeforeEach
  void begin() {
    browser.resize(1280, 800);
    browser.go("nodes?node=beta");
    signIn("adam", admin);
  }

  @AfterEach
  void clear() {
    get("/services").forEach(it -> skep("api", "DELETE", "/services/" + it.get("ID").asText()));
    await().until(() -> get("/tasks").isEmpty());
    setAvailability("beta", "active");
    assertThat(browser.errors()).isEmpty();
  }

  private static JsonNode get(String path) {
    return alpha.daemon().get(path);
  }

  private static void skep(String... arguments) {
    alpha.daemon().skep(arguments).orThrow();
  }

  private static String tokenOf(String user, String role) {
    skep("access", "grant", user, role);
    String request = "{'subject':'%s','ttlSeconds':3600}".formatted(user);
    return alpha.daemon().post("/skep/v1/access/credentials", request).get("token").asText();
  }

  private static void signIn(String user, String token) {
    browser.run(
        "window.outdated = true; localStorage.token = arguments[0]; location.reload()", token);
    browser.expect("return window.outdated", "null");
    browser.see(".who", user);
  }

  private static String availability() {
    return get("/nodes/beta").at("/Spec/Availability").asText();
  }

  private static void setAvailability(String name, String availability) {
    JsonNode node = get("/nodes/" + name);
    ObjectNode spec = node.get("Spec").deepCopy();
    alpha
        .daemon()
        .post(
            "/nodes/%s/update?version=%s"
                .formatted(node.get("ID").asText(), node.at("/Version/Index")),
            spec.put("Availability", availability).toString());
  }

  private static Path rows(String node, String service) {
    return folder.resolve(node + "-volumes/" + service + "_data/_data/rows");
  }

  /** Runs a service without a label on beta, with data in its volume NAME_data. */
  private static void serve(String name) throws IOException {
    beta.createVolume(name + "_data");
    Files.writeString(rows("beta", name), "mine");
    serve(name, name + "_data", "{'Replicated':{'Replicas':1}}");
  }

  private static void serve(String name, String volume, String mode) {
    setAvailability("alpha", "pause");
    alpha
        .daemon()
        .post(
            "/services/create",
            """
            {'Name':'%s','Mode':%s,'TaskTemplate':{'RestartPolicy':{'Delay':1000000},'ContainerSpec':{
             'Image':'db:1','Mounts':[{'Type':'volume','Source':'%s','Target':'/d'}]}}}
            """
                .formatted(name, mode, volume));
    awaitRunning(beta, name);
    setAvailability("alpha", "active");
  }

  private static void awaitRunning(StagedNode node, String service) {
    await().until(() -> !node.running(service + ".").isEmpty());
  }

  @Test
  void theDataMoveWithTheirTaskAndTheProgressIsShown() throws IOException {
    serve("books");
    browser.click("#drain");
    browser.see("dialog", "Tasks of books would start without their data");
    browser.miss("#apply");
    browser.photograph("drain");
    browser.click("#move-data");
    browser.see("dialog", "books.1 → alpha", "volume books_data");
    assertThat(availability()).isEqualTo("active");
    browser.click("#apply");
    browser.see("#move", "books.1 → alpha", "moved");
    browser.see("[data-node=beta] .badge", "drain");
    awaitRunning(alpha, "books");
    assertThat(rows("alpha", "books")).hasContent("mine");
    browser.photograph("moved");
  }

  @Test
  void aMoveThatWaitsSaysWhyAndAnAbortedOneLeavesTheNodeActive() throws IOException {
    serve("sales");
    serve("sum", "sales_data", "{'ReplicatedJob':{}}");
    browser.click("#drain");
    browser.click("#move-data");
    browser.click("#apply");
    browser.see("#move", "copying", "sum has to finish first");
    browser.photograph("moving");
    browser.click("#abort-move");
    browser.see("dialog", "stays on beta, which is not drained");
    browser.click("#apply");
    browser.see("#move", "still on beta", "it was cancelled", "beta was not drained");
    assertThat(availability()).isEqualTo("active");
  }

  @Test
  void aRefusedMoveShowsItsReasonAndTheTaskCanWaitInstead() throws IOException {
    serve("stuck");
    alpha.createVolume("stuck_data");
    Files.writeString(rows("alpha", "stuck"), "somebody else's");
    browser.click("#drain");
    browser.click("#move-data");
    browser.see("dialog", "stuck.1 cannot move", "exists there with other data");
    browser.miss("#apply");
    browser.click("#cancel");
    assertThat(availability()).isEqualTo("active");

    browser.click("#drain");
    browser.click("#wait-for-node");
    browser.see("[data-node=beta] .badge", "drain");
    assertThat(get("/services/stuck").at("/Spec/Labels").path(DataPolicy.LABEL).asText())
        .isEqualTo("never");
    await().until(() -> get("/tasks").findValuesAsText("State").contains("pending"));
    assertThat(alpha.running("stuck")).isEmpty();
    browser.go("services/stuck");
    browser.clickText("#remedy button", "Activate beta");
    browser.click("#apply");
    awaitRunning(beta, "stuck");
    browser.go("nodes?node=beta");

    // A service that waits already can still be moved.
    browser.click("#drain");
    browser.see("dialog", "Tasks of stuck would stay stopped");
    browser.miss("#leave-data");
    browser.click("#move-data");
    browser.see("dialog", "stuck.1 cannot move");
    browser.click("#cancel");
  }

  @Test
  void dataAreLeftOnlyForTheServicesThatTheDialogHasNamed() throws IOException {
    browser.click("#drain");
    browser.see("#apply", "Drain");
    assertThat(browser.count("dialog button")).isEqualTo(2);
    serve("late");
    browser.click("#apply");
    browser.see("#error", "beta was not drained", "late would now start without data");

    browser.click("#drain");
    browser.see("#leave-data.danger", "Drain without the data");
    serve("later");
    browser.click("#leave-data");
    browser.see("#error", "as later would now start without data");
    assertThat(availability()).isEqualTo("active");

    browser.click("#drain");
    browser.click("#leave-data");
    awaitRunning(alpha, "late");
  }

  @Test
  void aServiceThatHasLeftItsDataIsNotGreenUntilThatIsAccepted() throws IOException {
    serve("shop");
    browser.go("services/shop");
    browser.see("#data", "shop_data", "on beta", "policy 5m");
    setAvailability("beta", "drain");
    browser.see("aside .verdict", "degraded", "has started without its data", "1 task runs");
    browser.see("#data", "on alpha", "1 old copy");
    browser.photograph("service-data");
    for (String place : List.of("services/shop?tab=tasks", "nodes?node=alpha")) {
      browser.go(place);
      browser.see("aside .entry", "shop.1", "running");
      browser.miss("aside .entry .healthy, [data-service=shop] .healthy");
    }
    browser.see("[data-node=alpha] .tile.degraded", "shop");

    browser.go("resources?kind=volumes&name=shop_data");
    browser.see("#resources", "on alpha", "has started without its data");
    browser.see("aside", "shop.1", "shop_data on beta", "left behind", "skep data return shop.1");
    String measurements =
        "return performance.getEntriesByType('resource').filter(each => each.name.includes('sizes=1')).length";
    browser.expect(measurements, "0");
    browser.click("#resources .measure");
    browser.see("aside", "B · left behind");
    browser.photograph("local-volumes");
    browser.resize(360, 740);
    assertThat(browser.overflows()).isFalse();
    browser.resize(1280, 800);

    browser.clickText(".remedy button", "Accept the loss");
    browser.see("dialog", "shop.1 goes on without the data in volume shop_data on beta");
    browser.click("#apply.danger");
    browser.see("#resources", "used by shop", "on alpha", "policy 5m", "1 old copy");
    browser.miss("aside .verdict");
    browser.see("aside .entry .healthy", "●");
    browser.expect(measurements, "1");
  }

  @Test
  void aVolumeShowsTheAgeOfItsLastBackup() throws IOException {
    serve("ledger");
    browser.go("services/ledger");
    browser.see("#data .backup.degraded", "none");
    JsonNode data = get("/skep/v1/data?service=ledger");
    data.withObject("/volumes/0")
        .put("needsBackup", false)
        .put("lastBackup", Instant.now().minus(Duration.ofHours(50)).toString());
    browser.fake("/skep/v1/data", data.toString());
    browser.go("resources?kind=volumes&name=ledger_data");
    browser.see("aside .backup:not(.degraded)", "2 d ago");
  }

  @Test
  void aSlotReturnsToItsDataWithAButtonOnAPhone() throws IOException {
    serve("notes");
    setAvailability("beta", "drain");
    awaitRunning(alpha, "notes");
    setAvailability("beta", "active");
    browser.resize(390, 800);
    browser.go("services/notes");
    browser.see("#remedy", "Accept the loss");
    browser.photograph("remedies-phone");
    browser.clickText("#remedy button", "Return to the older copy");
    browser.see("dialog", "restarts on beta", "It loses what it has written to volume notes_data");
    browser.photograph("return-phone");
    assertThat(beta.running("notes")).isEmpty();
    browser.click("#apply");
    awaitRunning(beta, "notes");
    assertThat(rows("beta", "notes")).hasContent("mine");
  }

  @Test
  void aStackIsShownWhileANodeIsDownAndTheNodeIsRemovedWithAButton() throws IOException {
    try (StagedNode gamma = new StagedNode(folder, "gamma", IMAGES)) {
      gamma.daemon().join(alpha.daemon(), address, "Worker");
      alpha
          .daemon()
          .post(
              "/services/create",
              """
              {'Name':'mesh_agent','Labels':{'com.docker.stack.namespace':'mesh'},
               'Mode':{'Global':{}},'TaskTemplate':{'ContainerSpec':{'Image':'db:1'}}}
              """);
      browser.go("stacks?stack=mesh");
      browser.see("#stack-services", "3/3");
      gamma.daemon().post("/swarm/leave", "{}");
    }
    await().until(() -> get("/nodes/gamma").at("/Status/State").asText().equals("down"));
    browser.go("stacks?stack=mesh&tab=log");
    browser.see("#extent", "Lines are missing", "gamma");
    beta.print(beta.running("mesh_agent").getFirst(), "still here");
    browser.see("#log", "mesh_agent.beta", "still here");
    browser.photograph("stack-log-node-down");
    browser.go("nodes?node=gamma");
    browser.clickText("#remedy button", "Remove gamma");
    browser.click("#apply.danger");
    browser.miss("[data-node=gamma]");
  }

  @Test
  void aServiceStopsBeingGreenWhenItsVolumeVanishesUnderItsTask() throws IOException {
    serve("mail");
    browser.go("services/mail?tab=tasks");
    browser.see("#tasks .healthy", "●");
    await()
        .until(
            () ->
                get("/skep/v1/data?service=mail").at("/volumes/0/state").asText().equals("filled"));
    Files.move(folder.resolve("beta-volumes/mail_data"), folder.resolve("unmounted"));
    browser.see("aside .verdict", "mail.1 lacks its data");
    browser.miss("#tasks .healthy, [data-service=mail] .healthy");
    browser.go("services/mail");
    browser.clickText("#remedy button", "Start without the data");
    browser.see("dialog", "mail.1 starts with an empty volume mail_data on beta");
    browser.click("#apply.danger");
    browser.see("aside .verdict", "healthy");
  }

  @Test
  void aRoleThatLacksARightIsToldWhichOne() throws IOException {
    serve("wiki");
    skep("access", "role", "hosts", "read,update:node", "read:service");
    signIn("hugo", tokenOf("hugo", "hosts"));
    browser.click("#drain");
    browser.see("dialog", "your roles lack update:service for wiki");
    browser.see("#wait-for-node:disabled", "wait");

    skep("access", "role", "racks", "read,update:node", "read:service:team=racks");
    signIn("rita", tokenOf("rita", "racks"));
    browser.click("#drain");
    browser.see("dialog", "Your roles lack read:service for all services");
    browser.miss("#apply, #move-data, #wait-for-node");
    browser.click("#leave-data");
    browser.see("[data-node=beta] .badge", "drain");
  }
}
