package io.skep.api.ui;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.Browser;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/**
 * Photographs each view of a staged swarm, on a desktop and on a phone, into {@code
 * target/screenshots}. It takes three minutes, as the charts have to fill.
 */
@Tag("exhaustive")
final class DashboardPicturesTest {
  /** The name of a picture, its address, and an element with a text to wait for. */
  private static final List<String> PICTURES =
      List.of(
          "services services/shop_checkout?span=900 #usage Memory",
          "stacks services #services shop",
          "tasks services/shop_checkout?tab=tasks #tasks Earlier",
          "configuration services/shop_web?tab=configuration #configuration LOG_LEVEL",
          "runs services/report?tab=runs #runs completed",
          "timeline timeline?filter=Failures #events checkout",
          "cards nodes #nodes shop_web",
          "nodes nodes?node=worker-1&span=900 #usage Memory",
          "logs logs/shop_checkout #log POST",
          "revisions revisions/shop_checkout?revision=2 aside CACHE_SIZE",
          "resources resources?kind=secrets&name=shop_db_password aside shop_web");

  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void eachViewFitsItsPicture(@TempDir Path folder) throws IOException, InterruptedException {
    try (ShopSwarm swarm = new ShopSwarm(folder, "manager-1", "worker-1", "worker-2")) {
      stage(swarm);
      try (Browser browser = new Browser()) {
        browser.open(swarm.link());
        browser.see("header", "Services");
        photographViews(browser, swarm);
        assertThat(browser.errors()).isEmpty();
      }
    }
  }

  /** A deploy gives the checkout a cache that outgrows its memory. */
  private static void stage(ShopSwarm swarm) throws InterruptedException {
    Random random = new Random(1);
    for (int second = 1; second <= 120; second++) {
      Thread.sleep(Duration.ofSeconds(1));
      String request =
          "POST /cart/%d/pay 200 %d ms"
              .formatted(random.nextInt(9000, 9999), random.nextInt(20, 90));
      swarm.print("shop_checkout." + (1 + second % 2), List.of(request));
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
      } else if (second == 47) {
        swarm.end("report", 1, "ERROR cannot reach shop_db: connection refused");
      } else if (second == 92) {
        swarm.end("report", 0, "wrote 1,311 orders to the report");
      }
    }
    swarm.end("report", 0, "wrote 1,318 orders to the report");
  }

  private static void photographViews(Browser browser, ShopSwarm swarm)
      throws IOException, InterruptedException {
    for (String picture : PICTURES) {
      String[] words = picture.split(" ");
      browser.go(words[1]);
      browser.see(words[2], words[3]);
      photograph(browser, words[0]);
    }
    browser.go("nodes?node=worker-1");
    browser.click("#drain");
    browser.see("dialog", "stop slot");
    photograph(browser, "drain");
    browser.press(Keys.ESCAPE);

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
    browser.run(
        "localStorage.token = arguments[0]; localStorage.theme = 'dark'; location.reload()", own);
    browser.see("#approve", "Approve");
    photograph(browser, "approvals");
    browser.go("services/shop_checkout?span=900");
    browser.see("#usage", "Memory");
    photograph(browser, "dark");
  }

  private static void photograph(Browser browser, String name)
      throws IOException, InterruptedException {
    for (boolean phone : List.of(true, false)) {
      browser.resize(phone ? 390 : 1280, phone ? 800 : 760);
      Thread.sleep(Duration.ofMillis(700));
      browser.photograph(phone ? name + "-phone" : name);
      assertThat(browser.overflows()).as(name).isFalse();
    }
  }
}
