package io.skep.agent.network.datapath;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
final class TunnelKeysTest {
  @Test
  void wireGuardDerivesTheSamePublicKey() throws InterruptedException {
    assumeTrue(Requirements.isInstalled("wg"), "needs wireguard-tools");
    for (int pair = 0; pair < 20; pair++) {
      TunnelKeys keys = TunnelKeys.generate();
      assertThat(Shell.run("echo " + keys.privateKey() + " | wg pubkey").text())
          .isEqualTo(keys.publicKey() + "\n");
    }
  }
}
