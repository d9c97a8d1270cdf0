package io.skep.api.ui;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.Browser;
import io.skep.testbed.LocalDaemon;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The dashboard of a large swarm, which then loses its leader. */
@Tag("exhaustive")
final class DashboardStrainTest {
  @Test
  void aFloodOfFailuresLeavesTheActionBeforeItInSight(@TempDir Path folder) throws IOException {
    try (Browser browser = new Browser();
        LocalDaemon daemon = new LocalDaemon(folder.resolve("only"))) {
      daemon.init();
      daemon.post(
          "/services/create",
          """
          {'Name':'flood','Mode':{'Replicated':{'Replicas':2700}},'TaskTemplate':{
           'ContainerSpec':{'Image':'a'},'Placement':{'Constraints':['node.hostname==none']}}}
          """);
      await().until(() -> daemon.swarm().view().current().index() > 5400);
      browser.open(daemon.post("/skep/v1/ui/links", "{}").get("url").asText());
      browser.click("nav a[href='#timeline']");
      browser.see("#events", "no suitable node", "only what people did", "service flood");
      assertThat(browser.count("#events .row")).isLessThan(20);
      browser.click("#older");
      browser.miss("#older");
      browser.see("#events", "service flood");
      assertThat(browser.errors()).isEmpty();
    }
  }

  @Test
  void aThousandServicesTakeFewRowsAndAreShownWithoutALeader(@TempDir Path folder)
      throws IOException {
    try (Browser browser = new Browser();
        LocalDaemon first = new LocalDaemon(folder.resolve("first"))) {
      String address = first.init();
      browser.open(first.post("/skep/v1/ui/links", "{}").get("url").asText());
      browser.see("#services", "No services");
      browser.run(
          """
          import('./core/api.js').then(async ({call}) => {
            for (let at = 0; at < 1000; at++) await call('/services/create', {json: {
              Name: `s${at}`, Labels: {'com.docker.stack.namespace': `stack${at % 50}`},
              Mode: {Replicated: {Replicas: 0}}, TaskTemplate: {ContainerSpec: {Image: 'a'}}}});
          })
          """);
      await().until(() -> browser.find(".filters").getText().contains("1000 idle"));
      assertThat(browser.count("#services .row")).isLessThan(50);
      browser.run("document.getElementById('services').scrollTop = 1e6");
      browser.see("#services", "s999");
      browser.press("/s777");
      browser.click("[data-service=s777]");

      try (LocalDaemon second = new LocalDaemon(folder.resolve("second"))) {
        second.join(first, address, "Manager");
        await().ignoreExceptions().until(() -> second.get("/nodes").size() == 2);
        await().until(() -> first.get("/nodes").findValuesAsText("Reachability").size() == 2);
      }
      browser.see("#trouble", "Not live", "leader");
      browser.run("location.reload()");
      browser.see("#trouble", "Not live", "leader");
      browser.see("aside", "s777", "Restart");
      browser.photograph("leaderless");
      browser.go("deployments");
      browser.see("#deployments", "No deployments");
      browser.go("timeline");
      browser.see("#events", "s999");
      browser.go("nodes");
      browser.see("#nodes", "No load figures");
      assertThat(browser.errors()).isEmpty();
    }
  }
}
