package io.skep.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.api.http.RawClient;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A request that asks for a dry run changes nothing, whether or not its route has one. */
final class DryRunTest extends ApiBench {
  private static final String SERVICE =
      "{\"Name\":\"s\",\"TaskTemplate\":{\"ContainerSpec\":{\"Image\":\"a\"}}}";

  @ParameterizedTest
  @ValueSource(
      strings = {
        "DELETE /services/s",
        "DELETE /v1.41/services/s",
        "POST /configs/create",
        "POST /swarm/leave"
      })
  void aChangeWithoutADryRunIsRefused(String request) throws IOException {
    assertThat(send("POST /services/create?dryRun=true").status()).isEqualTo(200);
    assertThat(send("POST /services/create?dryRun=false").status()).isEqualTo(201);

    RawClient.Answer refused = send(request + "?dryRun=true");

    assertThat(refused.status()).isEqualTo(400);
    assertThat(refused.body()).contains("has no dry run", "/services/{id}/update");
    assertThat(client.get("/services/s?dryRun=true").status()).isEqualTo(200);
  }

  private RawClient.Answer send(String request) throws IOException {
    return client.ask(request.split(" ", 2)[0], request.split(" ", 2)[1], SERVICE);
  }
}
