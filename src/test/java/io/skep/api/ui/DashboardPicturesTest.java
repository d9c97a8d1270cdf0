package io.skep.api.ui;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.Browser;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/**
 * Photographs each view of a staged swarm, on a desktop and on a phone and in both themes, into
 * {@code target/screenshots}. It takes four minutes, as the charts have to fill.
 */
@Tag("exhaustive")
final class DashboardPicturesTest {
  /** The name of a picture, its address, and an element with a text to wait for. */
  private static final List<String> PICTURES =
      List.of(
          "services services/shop_checkout?span=900 #usage Memory",
          "groups services #services shop",
          "stack stacks?stack=shop #domains shop.example.com",
          "releases stacks?stack=billing #stack-deployments reminders",
          "merged stacks?stack=shop&tab=log #log POST",
          "site services/shop_web?span=900 #domains shop.example.com",
          "messages revisions/billing_migrate #revisions Rollback",
          "tasks services/shop_checkout?tab=tasks #tasks Earlier",
          "configuration services/shop_web?tab=configuration #configuration LOG_LEVEL",
          "runs services/report?tab=runs #runs completed",
          "timeline timeline #events checkout",
          "events timeline?filter=All&event=40 aside point",
          "outcomes deployments #deployments billing",
          "migration services/billing_migrate #output invoices",
          "paused services/monitoring_grafana .roll-back revision",
          "cards nodes #nodes shop_web",
          "nodes nodes?node=worker-1&span=900 #usage Memory",
          "logs logs/shop_checkout #log POST",
          "revisions revisions/monitoring_grafana?revision=2 aside paused",
          "resources resources?kind=secrets&name=shop_db_password aside shop_web");

  /** The nodes share this machine, whose figures do not fit their made-up size. */
  private static final String MADE_UP_HOSTS =
      """
      const real = fetch, GiB = 2 ** 30;
      window.fetch = async (path, options) => {
        const answer = await real(path, options);
        if (path !== '/skep/v1/hosts') return answer;
        return Response.json((await answer.json()).map((host, at) => host.missing ? host : {
          id: host.id, load: [0.94, 0.87, 0.71].map(load => load + at / 7),
          memory: {used: (1.7 + at / 5) * GiB, total: 8 * GiB},
          disks: [{path: '/var/lib/docker', used: (31 + 9 * at) * GiB, available: (49 - 9 * at) * GiB}]}));
      };
      """;

  private static final String MADE_UP_DOMAINS =
      """
      {"domains":[
       {"domain":"shop.example.com","service":"shop_web","certificate":{"state":"valid",
        "summary":"certificate from R11, valid until 2027-03-01"}},
       {"domain":"www.example.com","service":"shop_web","certificate":{"state":"expiring",
        "summary":"certificate from R11, expires on 2027-01-15"}}]}
      """;

  @Test
  void eachViewFitsItsPicture(@TempDir Path folder) throws IOException, InterruptedException {
    try (ShopSwarm swarm = new ShopSwarm(folder, "manager-1", "worker-1", "worker-2")) {
      stage(swarm);
      try (Browser browser = new Browser()) {
        browser.open(swarm.link());
        browser.see("header", "Services");
        browser.run(MADE_UP_HOSTS);
        browser.fake("/skep/v1/domains?stack=shop", MADE_UP_DOMAINS);
        browser.fake("/skep/v1/domains?service=shop_web", MADE_UP_DOMAINS);
        photographViews(browser);
        photographDeployments(browser, swarm);
        photographSickNodes(browser, swarm);
        photographApproval(browser, swarm);
        assertThat(browser.errors()).isEmpty();
      }
    }
  }

  /** A deploy gives the checkout a cache that outgrows its memory. */
  private static void stage(ShopSwarm swarm) throws InterruptedException {
    swarm.deployed("billing", 1, "First release", 0);
    swarm.deployed("billing", 2, "Send reminders by e-mail", 0);
    swarm.deployed(
        "billing",
        3,
        "Add a due date to invoices",
        1,
        "applying 0003_due_date.sql",
        "ERROR column due_date of relation invoices contains null values");
    Random random = new Random(1);
    // The charts in the manual need two minutes of samples.
    Duration step = Duration.ofMillis(Boolean.getBoolean("skep.docs.write") ? 1000 : 250);
    for (int second = 1; second <= 120; second++) {
      Thread.sleep(step);
      String request =
          "POST /cart/%d/pay 200 %d ms"
              .formatted(random.nextInt(9000, 9999), random.nextInt(20, 90));
      swarm.print("shop_checkout." + (1 + second % 2), List.of(request));
      if (second % 3 == 0) {
        swarm.print("shop_web." + (1 + second % 2), List.of("GET /products?page=2 200"));
      }
      if (second == 25) {
        swarm.update(
            "shop_checkout",
            spec -> spec.replace(":2.7", ":2.8").replace("SIZE=500", "SIZE=50000"));
      } else if (List.of(54, 63, 84, 93, 112, 119).contains(second)) {
        swarm.end(
            "shop_checkout." + (1 + second % 2),
            134,
            "WARN  the price cache holds 48,211 entries, and the heap is 97% full",
            "ERROR FATAL: allocation failed, JavaScript heap out of memory");
      } else if (second % 40 == 0) {
        int run = second / 40;
        swarm.update(
            "report",
            spec ->
                spec.replaceAll("\"ForceUpdate\":\\d+", "\"ForceUpdate\":" + run)
                    .replace("29 2 *", "* * *"));
      } else if (second == 100) {
        swarm.update(
            "monitoring_grafana", spec -> ShopSwarm.unhurried(spec.replace(":12.1", ":21.1")));
      } else if (second == 47) {
        swarm.end("report", 1, "ERROR cannot reach shop_db: connection refused");
      } else if (second == 92) {
        swarm.end("report", 0, "wrote 1,311 orders to the report");
      }
    }
    swarm.end("report", 0, "wrote 1,318 orders to the report");
  }

  private static void photographViews(Browser browser) throws IOException, InterruptedException {
    for (String picture : PICTURES) {
      String[] words = picture.split(" ");
      browser.go(words[1]);
      browser.see(words[2], words[3]);
      photograph(browser, words[0]);
    }
    browser.go("services/shop_web?tab=configuration");
    browser.click("[aria-label='Edit LOG_LEVEL']");
    photograph(browser, "variable");
    browser.click("#cancel");
    browser.go("nodes?node=worker-1");
    browser.click("#drain");
    browser.see("dialog", "stop slot");
    photograph(browser, "drain");
    browser.press(Keys.ESCAPE);
  }

  private static void photographDeployments(Browser browser, ShopSwarm swarm)
      throws IOException, InterruptedException {
    browser.go("deployments");
    browser.click("#deployments .row");
    browser.see("#steps", "null values");
    photograph(browser, "deployments");
    browser.press("j");
    browser.click("#undo");
    browser.see("dialog", "SCHEMA");
    photograph(browser, "undo");
    browser.click("#cancel");
    browser.go("deployments?deployment=" + swarm.deploy("billing", 4, "Fill in the due dates"));
    browser.see("#steps", "rolling out");
    photograph(browser, "running");
    browser.click("#stop");
    photograph(browser, "cancel");
    browser.click("dialog [type=checkbox]");
    browser.click("#apply");
    browser.see("aside", "Some of its changes remain");
  }

  private static void photographSickNodes(Browser browser, ShopSwarm swarm)
      throws IOException, InterruptedException {
    swarm.loseNode();
    swarm.lastNode().breakDisk();
    browser.go("nodes?node=worker-1");
    browser.see("#conditions", "disk read-only", "since");
    photograph(browser, "conditions");
    browser.go("nodes?node=worker-2");
    browser.see(
        "aside", "down since", "Lost tasks", "monitoring_exporter.worker-2", "not replaced");
    photograph(browser, "down");
    browser.go("timeline?at=" + swarm.root().get("/skep/v1/overview").get("index"));
    browser.see("#events", "node worker-2");
    photograph(browser, "past");
    browser.press("3");
    browser.see("[data-node=worker-2]", "down since");
  }

  private static void photographApproval(Browser browser, ShopSwarm swarm)
      throws IOException, InterruptedException {
    swarm.root().skep("access", "enable").orThrow();
    String token = swarm.tokenOf("alice", "operator");
    swarm.root().skep("access", "protect", "update:service").orThrow();
    String own = browser.run("return localStorage.token");
    browser.go("revisions/shop_checkout?revision=1");
    browser.run("localStorage.token = arguments[0]; location.reload()", token);
    browser.see(".who", "alice");
    browser.click(".roll-back");
    browser.click("#apply");
    browser.click("dialog a");
    browser.run("localStorage.token = arguments[0]; location.reload()", own);
    browser.see("#approve", "Approve");
    photograph(browser, "approvals");
  }

  private static void photograph(Browser browser, String name)
      throws IOException, InterruptedException {
    for (boolean phone : List.of(true, false)) {
      browser.resize(phone ? 390 : 1440, phone ? 800 : 900);
      Thread.sleep(Duration.ofMillis(700));
      String file = phone ? name + "-phone" : name;
      browser.run("document.documentElement.style.colorScheme = 'dark'");
      browser.photograph(file + "-dark");
      browser.run("document.documentElement.style.colorScheme = 'light'");
      browser.photograph(file);
      assertThat(browser.overflows()).as(name).isFalse();
    }
  }
}
