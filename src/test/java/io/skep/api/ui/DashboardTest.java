package io.skep.api.ui;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.diagnosis.verdict.DataFault;
import io.skep.testbed.Browser;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** Each view of the dashboard in Chromium, with one daemon whose containers are in memory. */
@Tag("integration")
final class DashboardTest {
  @TempDir static Path folder;
  private static Browser browser;
  private static ShopSwarm swarm;
  private static String admin;

  @BeforeAll
  static void start() throws IOException {
    browser = new Browser();
    swarm = new ShopSwarm(folder, "alpha");
    swarm.root().skep("access", "enable").orThrow();
    admin = swarm.tokenOf("adam", "admin");
    browser.open(swarm.link());
    browser.see("header", "Services");
  }

  @AfterAll
  static void stop() {
    if (browser != null) {
      browser.close();
    }
    if (swarm != null) {
      swarm.close();
    }
  }

  @BeforeEach
  void begin() {
    browser.resize(1280, 800);
    browser.run("document.querySelector('dialog').close(); document.activeElement.blur()");
    browser.go("services");
    if (!browser.run("return localStorage.token").equals(admin)) {
      signIn("adam", admin);
    }
    browser.see("#services", "shop");
  }

  @AfterEach
  void noScriptHasFailed() {
    assertThat(browser.errors()).isEmpty();
  }

  private static void signIn(String user, String token) {
    browser.run("localStorage.token = arguments[0]; location.reload()", token);
    browser.see(".who", user);
  }

  @Test
  void aCrashLoopStaysAtTheTopWhileItsTaskRuns() {
    swarm.service("zoo_loop", "postgres:17", "", "", ShopSwarm.replicas(1));
    swarm.end("zoo_loop", 3, "ERROR no <i>database</i>");
    swarm.end("zoo_loop", 3, "ERROR no <i>database</i>");
    browser.see("#services .group", "zoo", "failing");
    browser.see("#services .row", "zoo_loop", "1/1", "non-zero exit (3)");
    browser.press("j");
    browser.see("#output pre", "ERROR no <i>database</i>");
    browser.see("#why", "zoo_loop");
    browser.see("#why h3", "Why");
    browser.see("#remedy a[href='#logs/zoo_loop']", "Show the log");
    browser.resize(390, 800);
    browser.go("approvals");
    browser.see("#troubled.failing", "▲");
    assertThat(browser.find("#troubled").getRect().x).isBetween(0, 50);
    browser.resize(1280, 800);
    browser.go("services/zoo_loop");
    browser.see("#why", "zoo_loop");
    browser.press("l");
    browser.see("#tasks", "Earlier tasks", "failed", "alpha");
    browser.press("2");
    browser.see("#events .row:not(.fold)", "zoo_loop", "2 times in", "non-zero exit (3)");
    browser.see("#slider", "Point in time: now");
    assertThat(browser.find("#events").getText())
        .contains("service zoo_loop")
        .doesNotContain("-> running");
    browser.click("#events .fold");
    browser.see("#events", "-> running");
    browser.press("1");
    browser.click("#services .group");
    browser.miss("[data-service=zoo_loop]");
    swarm.root().skep("api", "DELETE", "/services/zoo_loop").orThrow();
    browser.see("aside", "no such service");
  }

  @Test
  void theConstraintThatNoNodeMeetsIsNamedAlsoForAGlobalService() {
    String placement = "'Placement':{'Constraints':['node.role==manager','node.labels.gpu==yes']},";
    swarm.service("ml_train", "postgres:17", "", placement, "'Mode':{'Global':{}}");
    browser.go("services/ml_train");
    browser.see("#unmet", "node.labels.gpu==yes is met by none", "node.role==manager is met by 1");
    browser.miss("[data-service=ml_train] .healthy");
    swarm.root().skep("api", "DELETE", "/services/ml_train").orThrow();
  }

  @Test
  void theConfigurationMasksCredentialsAndLinksToWhatIsUsed() {
    browser.go("services/shop_web?tab=configuration");
    browser.see("#configuration", "8443 → 443/tcp", "shop_default", "shop_nginx", "<b>Sale</b>");
    assertThat(browser.find("aside").getText()).contains("PAYMENT_TOKEN").doesNotContain("hunter2");
    browser.click("#reveal");
    browser.see("#configuration", "hunter2");
    browser.click("#configuration a[href*=secrets]");
    browser.see("aside", "shop_db_password", "Used by", "shop_checkout", "shop_db", "shop_web");
    browser.see("#resources", "Networks", "Volumes", "Secrets", "Configs");
    browser.click("#resources a[href*=shop_data]");
    browser.see("aside", "volume", "alpha");
    browser.click("aside .entry a");
    browser.see("#configuration", "shop_data → /var/lib/postgresql", "node.role==manager");
  }

  @Test
  void aClusterVolumeShowsItsProblemAndItsHistory() {
    swarm
        .root()
        .post(
            "/volumes/create",
            "{'Name':'vault','Driver':'<b>nas</b>','ClusterVolumeSpec':{'Group':'<i>g</i>','AccessMode':{'MountVolume':{}}}}");
    swarm.service(
        "zoo_db",
        "postgres:17",
        ",'Mounts':[{'Type':'cluster','Source':'group:<i>g</i>','Target':'/d'}]",
        "",
        ShopSwarm.replicas(1));
    browser.go("services/zoo_db?tab=configuration");
    browser.see("#configuration", "group:<i>g</i>: vault → /d");
    browser.click("#configuration a[href*=vault]");
    browser.see(
        "aside",
        "creating",
        "<i>g</i>",
        "driver <b>nas</b> is not installed",
        "zoo_db",
        "History",
        "failed to create");
    browser.see("#resources", "Cluster volumes", "used by zoo_db");
    swarm.root().skep("api", "DELETE", "/services/zoo_db").orThrow();
    swarm.root().skep("api", "DELETE", "/volumes/vault").orThrow();
    browser.miss("#resources a[href*=vault]");
  }

  @Test
  void canariesAreShownTakenBackAndPromoted() throws IOException {
    swarm.service("trial_web", "postgres:17", ",'Env':['V=1']", "", ShopSwarm.replicas(3));
    browser.go("services/trial_web?tab=tasks");
    browser.see("[data-service=trial_web]", "3/3");
    UnaryOperator<String> release =
        spec ->
            spec.replace("V=1", "V=2")
                .replaceFirst(
                    "\"Labels\":\\{",
                    "$0'io.skep.canary':'2','io.skep.canary.promote-after':'1h',");
    swarm.update("trial_web", release);
    browser.see("#canaries", "2 of 2 healthy", "trial_web.1", "Promotion");
    browser.see("#tasks", "canary");
    browser.photograph("canaries");
    browser.click("#take-back");
    browser.see("dialog", "2 steps", "stop slot 1");
    browser.click("#apply");
    browser.miss("#canaries");
    browser.see("aside .verdict", "healthy");
    swarm.update("trial_web", release);
    browser.see("#canaries", "2 of 2 healthy");
    browser.click("#promote");
    browser.click("#apply");
    browser.miss("#canaries");
    assertThat(swarm.root().skep("log", "--service", "trial_web").orThrow())
        .containsPattern("adam.*promoted");
    swarm.root().skep("api", "DELETE", "/services/trial_web").orThrow();
  }

  @Test
  void afterTwoFailedUpdatesOneButtonRollsBackToWhatRan() {
    swarm.service("zoo_api", "postgres:17", ",'Env':['TOKEN=hunter2']", "", ShopSwarm.replicas(1));
    browser.see("[data-service=zoo_api]", "1/1");
    browser.go("revisions/zoo_api?revision=1");
    for (String image : List.of("postgres:71", "postgres:77")) {
      swarm.update("zoo_api", spec -> ShopSwarm.unhurried(spec.replaceAll("postgres:\\d+", image)));
      browser.see("#revisions .row", image, "paused");
    }
    assertThat(browser.find("aside").getText()).contains("postgres:17").doesNotContain("hunter2");
    browser.go("services/zoo_api");
    browser.click(".roll-back.primary");
    browser.see("dialog", "to revision 1", "postgres:77 -> postgres:17");
    browser.click("#apply");
    browser.see("[data-service=zoo_api]", "1/1");
    browser.miss(".roll-back");
    swarm.root().skep("api", "DELETE", "/services/zoo_api").orThrow();
  }

  @Test
  void deploymentsAreFollowedCancelledAndUndone() {
    String first = swarm.deployed("blog", 1, "<b>First</b>", 0);
    String failed = swarm.deployed("blog", 2, "Add tags", 1, "ERROR no table <i>tags</i>");
    browser.see("[data-service=blog_migrate] .amount", "failed");
    browser.miss("[data-service=blog_migrate] .idle");
    browser.click("[data-service=blog_migrate]");
    browser.click("#failed-deployment a");
    browser.see("aside", "Add tags", "rolled back", "4f2a9c2", "ERROR no table <i>tags</i>");
    browser.see("#deployments", "<b>First</b>", "succeeded");
    browser.miss("#undo, #stop");
    browser.click("#deployments .stack");
    browser.see("#stack-deployments", "Add tags", "rolled back", "<b>First</b>");
    browser.go("revisions/blog_migrate");
    browser.see("#revisions", "Rollback of “Add tags”", "SCHEMA 1 -> 2", "<b>First</b>");

    String place = "deployments?deployment=" + swarm.deploy("blog", 3, "Again");
    browser.go(place);
    browser.see("aside", "0 of 2 services done", "for blog_migrate");
    String running = swarm.root().get("/skep/v1/overview").get("index").asText();
    browser.click("#stop");
    browser.find("#reason").sendKeys("too slow");
    browser.click("#apply");
    browser.see("aside .verdict", "rolled back", "cancelled by adam", "too slow");
    browser.go(place + "&at=" + running);
    browser.see("aside .verdict", "running");
    browser.miss("#stop");

    browser.go("deployments?deployment=" + failed);
    signIn("vera", swarm.tokenOf("vera", "viewer"));
    browser.see("#steps", "blog_migrate", "failed");
    browser.go("deployments?deployment=" + first);
    browser.see("aside", "<b>First</b>");
    browser.miss("#undo");
    assertNothingWasRefused();
    undoAsATeamWithApproval(first);
  }

  private static void undoAsATeamWithApproval(String deployment) {
    String own = ":com.docker.stack.namespace=blog";
    swarm
        .root()
        .skep("access", "role", "blog", "read,create,update,delete,use:service,network" + own)
        .orThrow();
    swarm.root().skep("access", "protect", "delete:service" + own).orThrow();
    signIn("bea", swarm.tokenOf("bea", "blog"));
    browser.click("#undo");
    browser.see("dialog", "blog_api", "remove", "will have to approve");
    browser.click("#apply");
    browser.see("dialog", "A second person must approve this");
    String id = browser.find("dialog a").getDomAttribute("href").replaceAll(".*=", "");
    browser.click("#cancel");
    swarm.root().skep("access", "approve", id).orThrow();
    browser.click("#finish");
    browser.see("aside", "Undo of “<b>First</b>”", "bea", "Approved by", "succeeded");
    browser.see("aside dl a[href$='" + deployment + "']", "<b>First</b>");
  }

  @Test
  void aVariableIsAddedChangedAndRemoved() {
    String env = ",'Env':['MODE=slow','TOKEN=hunter2','LAST=1']";
    swarm.service("zoo_env", "postgres:17", env, "", ShopSwarm.replicas(0));
    browser.go("services/zoo_env?tab=configuration");
    browser.click("[aria-label='Edit MODE']");
    browser.find("#variable-value").sendKeys(Keys.END, "=<b>er</b>");
    browser.click("#preview");
    browser.see("dialog", "slow=<b>er</b>", "in the file of zoo too");
    browser.click("#apply");
    browser.see("#variables", "slow=<b>er</b>");

    // The mask of a credential is never saved as its value.
    browser.click("[aria-label='Edit TOKEN']");
    browser.click("#preview");
    browser.expect("return document.querySelector('#variable-value:invalid').value", "");
    browser.click("#cancel");

    browser.click("#add-variable");
    browser.find("#variable-name").sendKeys("NEW=");
    browser.click("#preview");
    browser.find("#variable-name:invalid").sendKeys(Keys.BACK_SPACE);
    browser.click("#preview");
    browser.click("#apply");
    browser.see("#variables", "NEW");
    browser.click("[aria-label='Edit LAST']");
    browser.click("#remove");
    browser.click("#apply");
    browser.miss("[aria-label='Edit LAST']");
    assertThat(swarm.root().get("/services/zoo_env").at("/Spec/TaskTemplate/ContainerSpec/Env"))
        .extracting(JsonNode::asText)
        .containsExactly("MODE=slow=<b>er</b>", "TOKEN=hunter2", "NEW=");
    swarm.root().skep("api", "DELETE", "/services/zoo_env").orThrow();
  }

  @Test
  void adviceIsFollowedWithButtons() {
    String placement = "'Placement':{'Constraints':['node.hostname == none']},";
    swarm.service("fix_me", "postgres:17", "", placement, ShopSwarm.replicas(1));
    browser.go("services/fix_me");
    browser.clickText("#remedy button", "Check each node");
    browser.see("dialog", "Nodes for fix_me.1", "alpha", "node.hostname");
    browser.click("#cancel");
    browser.clickText("#remedy button", "Remove the constraint");
    browser.click("#apply");
    browser.see("aside .verdict", "healthy");
    browser.see("#why h3", "Recent events");

    swarm.root().post("/skep/v1/stacks/fix/stop", "{}");
    await().until(() -> swarm.root().get("/skep/v1/deployments/fix").has("endedAt"));
    browser.clickText("#remedy button", "Start");
    browser.click("#apply");
    browser.see("aside h2", "Start");
    browser.go("services/fix_me?tab=tasks");
    browser.see("#tasks", "running for");
    await().until(() -> swarm.root().get("/skep/v1/deployments/fix").has("endedAt"));
    swarm.root().skep("api", "DELETE", "/services/fix_me").orThrow();
  }

  @Test
  void onlyACompleteCommandGetsAButton() {
    browser.run(
        """
        Promise.all([import('./views/remedies.js'), import('./libraries.js')]).then(([view, lit]) =>
          lit.render(view.remedies(arguments[0]),
            document.body.appendChild(Object.assign(document.createElement('div'), {id: 'advice'}))));
        """,
        List.of(
            "docker service update --limit-memory 512M shop_web  # doubles the limit",
            "docker service scale shop_web=1  # or add a node",
            "docker service update --force shop_web",
            DataFault.stopCountdownCommand("shop_db"),
            "skep rollback shop_web --revision 1",
            "docker service update --image IMAGE shop_web  # <i>if</i> the tag is wrong",
            "docker service update --force no_such_service"));
    browser.see("#advice", "<i>if</i> the tag is wrong");
    assertThat(browser.count("#advice button")).isEqualTo(5);
    Map.of(
            "Raise the memory limit",
            "512",
            "Scale to 1",
            "2 -> 1",
            "Restart",
            "stop slot 2",
            "Keep waiting for the data",
            "never")
        .forEach(
            (button, preview) -> {
              browser.clickText("#advice button", button);
              browser.see("dialog", preview);
              browser.click("#cancel");
            });
    browser.run("document.getElementById('advice').remove()");
  }

  @Test
  void aStackHasAPageToWhichItsNameLinks() {
    browser.click("#services .stack[href$='=shop']");
    browser.see("#stack-services", "shop_checkout", "shop_db", "shop_web", "2/2");
    browser.see("#stack-volumes", "shop_data");
    assertThat(browser.find("aside").getText()).doesNotContain("monitoring");
    browser.click("#stack-services a[href$=shop_web]");
    browser.click("aside .heading .stack");
    browser.see("#stacks [aria-current=true]", "shop", "3 services");
    browser.go("stacks?stack=<i>none</i>&tab=log");
    browser.see("aside", "<i>none</i>", "has no services");
  }

  @Test
  void theLogsOfAStackAreMergedFollowedSearchedAndPaged() {
    swarm.service("talk_a", "postgres:17", "", "", ShopSwarm.replicas(1));
    swarm.service("talk_b", "postgres:17", "", "", ShopSwarm.replicas(1));
    swarm.print("talk_a", List.of("line 0 <script>"));
    swarm.print("talk_b", IntStream.range(1, 1100).mapToObj(at -> "line " + at).toList());
    swarm.print("talk_a", List.of("line 1100"));
    browser.see("[data-service=talk_a]", "1/1");
    browser.see("[data-service=talk_b]", "1/1");
    browser.go("stacks?stack=talk&tab=log");
    browser.see("#extent", "The newest 1,000 lines");
    browser.see("#log > :last-child", "talk_a.1", "line 1100");
    swarm.print("talk_b", IntStream.range(1101, 1400).mapToObj(at -> "line " + at).toList());
    swarm.print("talk_a", List.of("line 1400"));
    browser.see("#extent", "The newest 1,300 lines");
    browser.click("#older");
    browser.see("#extent", "1,401 lines, from the beginning");
    browser.expect(
        "return [...document.querySelectorAll('#log .text')].every((each, at) => each.textContent.split(' ')[1] == at)",
        "true");
    browser.press("/<SCRIPT");
    browser.see("#extent", "1 matching line");
    browser.see("#log", "line 0 <script>");

    String kept =
        """
        const pane = document.getElementById('log');
        for (let at = 0; at < 20_100; at++) pane.log.sink.newer(pane.lines.at(-1));
        const amounts = [pane.lines.length, pane.children.length];
        pane.replaceChildren();
        return amounts;
        """;
    assertThat(browser.run(kept)).isEqualTo("[20000, 20000]");

    swarm.update("talk_a", spec -> spec.replaceFirst("\"Labels\":\\{", "$0'team':'a',"));
    swarm.root().skep("access", "role", "talk", "read:service", "logs:service:team=a").orThrow();
    browser.go("stacks?stack=talk&tab=log");
    signIn("tom", swarm.tokenOf("tom", "talk"));
    browser.see("aside", "Without 1 service whose log", "3 lines, from the beginning");
    assertNothingWasRefused();
    swarm.root().skep("api", "DELETE", "/services/talk_a").orThrow();
    swarm.root().skep("api", "DELETE", "/services/talk_b").orThrow();
  }

  @Test
  void aDomainComesFromTheLabelsOfItsService() {
    swarm
        .root()
        .post(
            "/services/create",
            """
            {'Name':'site_web','Mode':{'Replicated':{'Replicas':0}},
             'Labels':{'com.docker.stack.namespace':'site','traefik.enable':'true',
              'traefik.http.routers.site.rule':'Host(`site.localhost`)'},
             'TaskTemplate':{'ContainerSpec':{'Image':'postgres:17'}}}
            """);
    browser.go("stacks?stack=site");
    browser.see("#domains div.failing", "not served");
    browser.click("#domains a[href$=site_web]");
    browser.see("aside h2", "site_web");
    browser.see("#domains a[href='https://site.localhost/']", "site.localhost");
    swarm.root().skep("api", "DELETE", "/services/site_web").orThrow();
  }

  @Test
  void domainsLinkToTheirSitesAndAreNotLoadedAgainAtEachVisit() {
    reload();
    browser.run("performance.now = () => 1e9");
    browser.fake(
        "/skep/v1/domains",
        """
        {"domains":[
         {"domain":"shop.example.com","service":"shop_web","certificate":{"state":"valid","summary":"valid until 2027-03-01"}},
         {"domain":"old.example.com","service":"shop_web","certificate":{"state":"expired","summary":"has expired"}},
         {"domain":"<i>odd</i>/name","service":"shop_web","certificate":{"state":"missing","summary":"none"}}]}
        """);
    for (String place : List.of("services/shop_web", "stacks?stack=shop", "services/shop_web")) {
      browser.go(place);
      browser.see("aside h2", "shop");
      browser.see("#domains", "valid until 2027-03-01", "<i>odd</i>/name");
      browser.see("#domains a[href='https://shop.example.com/']", "shop.example.com");
      browser.see("#domains div.failing", "has expired");
      assertThat(browser.count("#domains .site")).isEqualTo(2);
    }
    browser.expect("return window.faked.filter(path => path.includes('service=')).length", "1");
    reload();
  }

  @Test
  void aNodeWithALastingHighLoadIsNotHealthyAndItsDisksAreToldApart() {
    String id = swarm.root().get("/nodes/alpha").get("ID").asText();
    String host =
        """
        [{"id":"%s","load":[58,%d,1],"memory":{"used":1,"total":4},"disks":[
         {"path":"/var/lib/docker","used":1,"available":3},{"path":"/srv","used":1,"available":1}]}]
        """;
    browser.fake("/skep/v1/hosts", host.formatted(id, 40));
    browser.go("nodes?node=alpha");
    browser.see("aside .verdict", "degraded", "load 58.0 is too high for 4 cores");
    browser.see("[data-node=alpha]", "degraded", "Disk /var/lib/docker", "Disk /srv");
    browser.fake("/skep/v1/hosts", host.formatted(id, 3));
    browser.run("import('./core/resource.js').then(module => module.refresh())");
    browser.see("aside .verdict", "healthy", "ready, with");
    reload();
  }

  /** Also ends what {@link Browser#fake} has begun. */
  private static void reload() {
    browser.run("window.outdated = true; location.reload()");
    browser.expect("return window.outdated", "null");
    browser.see(".who", "adam");
  }

  @Test
  void aNumberTypedForOneServiceDoesNotReachAnother() {
    browser.go("services/monitoring_prometheus");
    browser.click("[name=replicas]");
    browser.find("[name=replicas]").sendKeys(Keys.END, Keys.BACK_SPACE, "7");
    browser.click("[data-service=monitoring_grafana]");
    browser.see("aside h2", "monitoring_grafana");
    browser.expect("return document.querySelector('[name=replicas]').value", "1");
    browser.find("[name=replicas]").sendKeys(Keys.ARROW_UP, Keys.ENTER);
    browser.see("dialog", "Scale monitoring_grafana", "replicas 1 -> 2", "start slot 2");
    browser.click("#apply");
    browser.see("[data-service=monitoring_grafana]", "2/2");
    browser.go("revisions/monitoring_grafana?revision=1");
    browser.click(".roll-back");
    browser.see("dialog", "replicas 2 -> 1");
    browser.click("#apply");
    browser.see("#revisions .row", "replicas 2 -> 1");
  }

  @Test
  void theLogIsFollowedSearchedPagedAndDownloaded() throws IOException {
    swarm.print("shop_db", List.of("FIRST-ERROR <script>"));
    swarm.print("shop_db", IntStream.range(0, 1100).mapToObj(at -> "line " + at).toList());
    browser.go("logs/shop_db");
    browser.see("#extent", "The newest 1,000 lines");
    swarm.print("shop_db", List.of("long " + "x".repeat(900)));
    browser.see("#log > :last-child", "shop_db.1", "long xxx");
    assertThat(browser.overflows()).isFalse();
    browser.click("#older");
    browser.see("#extent", "1,102 lines, from the beginning");
    browser.press("/first-error");
    browser.see("#extent", "1 matching line");
    browser.see("#log", "FIRST-ERROR <script>");
    browser.downloadTo(folder);
    browser.click("#download");
    Path file = folder.resolve("shop_db.log");
    await()
        .ignoreExceptions()
        .untilAsserted(
            () -> assertThat(Files.readString(file)).contains("FIRST-ERROR", "line 1099"));
  }

  @Test
  void chartsShowTheUsageOfAServiceAndOfANode() {
    browser.go("services/shop_web?span=900");
    browser.see("#usage", "CPU", "Memory", "limit 256 MiB a task", "shop_web.1", "shop_web.2");
    assertThat(browser.count("#usage canvas")).isEqualTo(2);
    browser.go("nodes?node=alpha&span=900");
    browser.see("#usage", "of 8 GiB", "shop_web");
  }

  @Test
  void aJobShowsItsRunsAndTheirOutput() {
    browser.go("services/report?tab=runs");
    browser.see("#runs", "completed", "1/1 done");
    browser.click("#restart");
    browser.click("#apply");
    swarm.end("report", 1, "ERROR the disk is full");
    browser.see("#runs .entry", "failed", "non-zero exit (1)", "the disk is full");
    browser.click("#runs .entry:last-of-type a");
    browser.see("#log", "wrote 1,204 orders");
    swarm.update("report", spec -> spec.replace("\"ForceUpdate\":1", "\"ForceUpdate\":2"));
    swarm.end("report", 0);
  }

  @Test
  void aDrainShowsItsPlanAndAPausedNodeIsActivatedAgain() {
    browser.press("3");
    browser.see("[data-node=alpha]", "leader", "shop_web × 2", "1 core unreserved");
    browser.press("j");
    browser.see("aside", "28.2.2", "shop_db.1");
    browser.see("aside .meters", "Load", "on 4 cores", "Memory", "Disk", "free in /");
    browser.click("#drain");
    browser.see("dialog", "Drain alpha", "shop_db", "will wait", "stop slot 1");
    browser.click("#cancel");
    browser.click("#pause");
    browser.click("#apply");
    browser.see("[data-node=alpha] .badge", "pause");
    browser.click("#active");
    browser.click("#apply");
    browser.see("aside .heading", "active");
  }

  @Test
  void thePastHasAnAddressAndNoButtons() {
    String index = swarm.root().get("/services/shop_web").at("/Version/Index").asText();
    browser.go("timeline?event=" + index);
    browser.see("aside", "Event " + index, "shop_web");
    browser.click("aside .bar a");
    browser.see("#past", "after event " + index);
    browser.run("location.reload()");
    browser.click("[data-service=shop_web]");
    browser.see("aside h2", "shop_web");
    browser.miss("[data-service=report], #restart");
    browser.go("resources?at=" + index);
    browser.see("#resources", "shop_default");
    browser.go("services/shop_web?tab=configuration&at=" + index);
    browser.see("#configuration", "LOG_LEVEL");
    browser.press("n");
    browser.see("#restart", "Restart");
    browser.see("#services", "report");
    browser.go("services?at=99999999");
    browser.see("#error", "99999999");
    browser.see("#services", "report");
    browser.click("#error button");
  }

  @Test
  void aProtectedChangeWaitsForASecondPerson() {
    swarm
        .root()
        .post(
            "/services/create",
            "{'Name':'pay','Labels':{'io.skep.approval':'required'},'TaskTemplate':{'ContainerSpec':{'Image':'postgres:17'}}}");
    scalePay();
    browser.click("dialog a");
    browser.see("aside", "Request of adam", "pending", "replicas 1 -> 2");
    browser.miss("#approve");
    browser.click("#withdraw");
    browser.see("aside .badge", "withdrawn");
    scalePay();
    browser.click("#cancel");
    browser.see(".held", "Scale pay waits for a second person");
    String id = browser.find(".held a").getDomAttribute("href").replaceAll(".*=", "");
    swarm.root().skep("access", "approve", id).orThrow();
    browser.click("#finish");
    browser.see("[data-service=pay]", "2/2");

    assertThat(swarm.root().skep("api", "DELETE", "/services/pay").exit()).isNotZero();
    browser.go("approvals?q=root");
    browser.click("#approvals .row");
    browser.click("#reject");
    browser.find("#reason").sendKeys("not today");
    browser.click("#apply");
    browser.see("aside", "rejected", "not today");
    assertThat(swarm.root().skep("api", "DELETE", "/services/pay").exit()).isNotZero();
    browser.see("#approvals .row", "pending");
    browser.click("#approvals .row");
    browser.click("#approve");
    browser.see("aside", "Approved by", "adam");
    swarm.root().skep("api", "DELETE", "/services/pay").orThrow();
  }

  private static void scalePay() {
    browser.go("services/pay");
    browser.see("aside", "Scale…");
    browser.find("[name=replicas]").sendKeys(Keys.ARROW_UP, Keys.ENTER);
    browser.click("#apply");
    browser.see("dialog", "A second person must approve this");
  }

  @Test
  void aTeamSeesItsOwnAndTheTrueRoomOfNodesAndIsNeverRefused() {
    String rule = "read:service,network,secret,config:com.docker.stack.namespace=monitoring";
    swarm.root().skep("access", "role", "watch", rule, "read:node").orThrow();
    signIn("tina", swarm.tokenOf("tina", "watch"));
    browser.go("services/monitoring_prometheus?span=900");
    browser.see("#usage", "Memory");
    browser.see("#why", "monitoring_prometheus");
    browser.miss("[data-service=shop_web], #restart, #scale, a[href^='#logs']");
    browser.go("nodes?node=alpha");
    browser.see("[data-node=alpha]", "1 core unreserved");
    browser.see("aside", "28.2.2", "other tasks");
    browser.miss("#drain, #rebalance");
    browser.press("2");
    browser.see("#events", "monitoring_");
    browser.press("6");
    browser.see("#resources", "No networks");
    browser.press("d");
    browser.see("#deployments", "No deployments");
    browser.press("sj");
    browser.see("#stack-services", "monitoring_grafana");
    browser.miss("[data-stack=shop]");
    browser.press("l");
    browser.see("aside", "do not allow you to read this log");
    assertNothingWasRefused();
  }

  private static void assertNothingWasRefused() {
    assertThat(
            browser.run(
                "return performance.getEntriesByType('resource').filter(each => each.responseStatus == 403).map(each => each.name)"))
        .isEqualTo("[]");
  }

  @Test
  void everyViewFitsOnAPhone() {
    browser.resize(360, 740);
    for (String place :
        List.of(
            "services #services shop_web",
            "services/shop_web?span=900 #usage Memory",
            "services/shop_web?tab=tasks #tasks shop_web.2",
            "services/shop_web?tab=configuration #configuration LOG_LEVEL",
            "services/report?tab=runs #runs completed",
            "stacks?stack=shop #stack-volumes shop_data",
            "stacks?stack=shop&tab=log .tabs Log",
            "timeline #events :",
            "nodes #nodes monitoring_prometheus",
            "nodes?node=alpha aside Engine",
            "logs/report #log wrote",
            "revisions/shop_web?revision=1 aside shop/web:4.2",
            "resources #resources shop_default")) {
      String[] words = place.split(" ");
      browser.go(words[0]);
      browser.see(words[1], words[2]);
      assertThat(browser.overflows()).as(place).isFalse();
    }
    assertThat(browser.find("header").getRect().height).isLessThan(50);
    browser.go("services/shop_web");
    browser.see("#why", "shop_web");
    assertThat(browser.find("#why").getRect().y).isLessThan(browser.find("#usage").getRect().y);
    browser.click("#menu");
    browser.see("#account", "adam", "Sign out");
    browser.click("#menu");
  }

  @Test
  void afterARestartThePageSaysHowToGetBackIn() throws IOException {
    String link = swarm.link();
    browser.run("localStorage.clear()");
    browser.open(link);
    browser.see(".who", "unix:");
    browser.see("#services", "shop");
    swarm.root().close();
    try {
      browser.see("#trouble", "no connection", "skep ui");
    } finally {
      swarm.manager().reopen();
      String port = "{'port':%d}".formatted(URI.create(link).getPort());
      await().ignoreExceptions().untilAsserted(() -> swarm.root().post("/skep/v1/ui/links", port));
    }
    browser.see(".sign-in", "session has ended", "skep ui");
    browser.find("[name=token]").sendKeys(admin, Keys.ENTER);
    browser.see("#services", "shop");
  }
}
