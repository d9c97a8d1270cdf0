package io.skep.api.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.ca.PemContext;
import io.skep.daemon.DaemonMain;
import io.skep.releases.Kept;
import io.skep.testbed.Advice;
import io.skep.testbed.FreePorts;
import io.skep.testbed.LocalDaemon;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An export has no keys, so the swarm restored from it once could never serve remote clients. */
@Tag("integration")
final class ClientCaTest {
  private final int port = FreePorts.next();

  @TempDir Path folder;

  @Test
  void aSwarmFromAnExportReplacesItsClientCa() throws IOException, InterruptedException {
    String token;
    try (LocalDaemon old = new LocalDaemon(folder.resolve("old"))) {
      old.init();
      old.skep("access", "enable").orThrow();
      old.skep("access", "grant", "alice", "viewer").orThrow();
      old.skep("access", "certificate", "alice", "--out", folder + "/before").orThrow();
      token = old.skep("access", "token", "alice").orThrow().strip();
      old.skep("export", "--out", folder + "/export").orThrow();
    }
    String restore =
        ("restore --export %1$s/export --to %1$s/new --advertise-addr 127.0.0.1"
                + " --listen-addr 127.0.0.1:%2$d")
            .formatted(folder, FreePorts.next());
    String restored = LocalDaemon.run(DaemonMain.commandLine(), restore.split(" ")).orThrow();
    String[] rotate = Advice.arguments(restored, "skep access");
    String tls = "skep.tls.listen = \"127.0.0.1:" + port + "\"";
    try (LocalDaemon swarm = new LocalDaemon(folder.resolve("new"), tls)) {
      String[] issue = {"access", "certificate", "alice", "--out", folder + "/after"};
      assertThat(Advice.arguments(swarm.skep(issue).err(), "skep access")).isEqualTo(rotate);
      assertThat(swarm.skep(rotate).err()).contains("of alice", "--force");
      assertThat(swarm.skep("access", "rotate-ca", "--force").orThrow()).contains("alice");
      swarm.skep(issue).orThrow();
      assertThat(status(pem("after/cert"), pem("after/key"), "")).isEqualTo(200);
      assertThat(status("", "", token)).isEqualTo(200);
      assertThat(swarm.get("/skep/v1/access").path("credentials")).hasSize(2);
      String old = pem("before/cert");
      String key = pem("before/key");
      assertThatThrownBy(() -> status(old, key, "")).isInstanceOf(IOException.class);
    }
  }

  @Test
  void theEventWaitsForTheEndOfAnUpgrade() throws IOException {
    try (LocalDaemon swarm = new LocalDaemon(new Kept("3278b6cb").data(folder))) {
      swarm.skep("access", "enable").orThrow();
      assertThat(swarm.skep("access", "rotate-ca", "--force").err())
          .contains("skep upgrade finish");
    }
  }

  private String pem(String name) throws IOException {
    return Files.readString(folder.resolve(name + ".pem"));
  }

  private int status(String certificate, String key, String token)
      throws IOException, InterruptedException {
    try (HttpClient client =
        HttpClient.newBuilder()
            .sslContext(PemContext.of(pem("after/ca"), certificate, key))
            .build()) {
      return client
          .send(
              HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + "/nodes"))
                  .header("Authorization", "Bearer " + token)
                  .build(),
              HttpResponse.BodyHandlers.discarding())
          .statusCode();
    }
  }
}
