package io.skep.daemon;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.releases.EmptyEngine;
import io.skep.testbed.FreePorts;
import io.skep.testbed.LocalDaemon;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A swarm with the label {@code io.skep.network.encrypted} encrypts each new overlay network. */
@Tag("integration")
final class DefaultEncryptionTest {
  @TempDir Path folder;

  @Test
  void theMeshAndTheNetworksOfStacksAreEncrypted() throws IOException {
    try (EmptyEngine engine = new EmptyEngine();
        LocalDaemon daemon = new LocalDaemon(folder.resolve("data"), engine.address())) {
      daemon.post(
          "/swarm/init",
          "{'ListenAddr':'127.0.0.1:%d','Spec':{'Labels':{'io.skep.network.encrypted':'true'}}}"
              .formatted(FreePorts.next()));
      daemon.post(
          "/networks/create",
          "{'Name':'plain','Driver':'overlay','Options':{'encrypted':'false'}}");
      String stack = "{'compose':{'services':{'web':{'image':'a:1','deploy':{'replicas':0}}}}}";
      daemon.post("/skep/v1/stacks/shop/deploy", stack);
      await().until(() -> daemon.get("/services").size() == 1);

      assertThat(daemon.swarm().view().current().shared().networks().values())
          .filteredOn(network -> network.value().spec().usesOverlayDriver())
          .extracting(
              network ->
                  network.value().name() + " " + network.value().spec().options().get("encrypted"))
          .containsExactlyInAnyOrder("ingress default", "plain false", "shop_default default");
      await().until(() -> daemon.get("/skep/v1/deployments").toString().contains("succeeded"));
      assertThat(daemon.post("/skep/v1/stacks/shop/deploy?dryRun=true", stack).toString())
          .doesNotContain("other settings");
    }
  }
}
