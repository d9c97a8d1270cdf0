package io.skep.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.api.http.RawClient.Answer;
import io.skep.entity.service.Service;
import io.skep.model.Sealed;
import io.skep.state.Versioned;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Credentials from {@code X-Registry-Auth} are stored like in Docker, but encrypted. */
final class RegistryAuthTest extends ApiBench {
  private static final String FIRST = "eyJ1c2VybmFtZSI6ImZpcnN0In0=";
  private static final String SECOND = "eyJ1c2VybmFtZSI6InNlY29uZCJ9";

  @Test
  void whatIsSentIsKeptSealedAndNeverShown() throws IOException {
    assertThat(post("/services/create", "alpine", FIRST).status()).isEqualTo(201);

    assertThat(service().registryAuth()).isNotEqualTo(new Sealed(FIRST));
    assertThat(opened(service().registryAuth())).isEqualTo(FIRST);
    assertThat(service().toString()).doesNotContain(FIRST);
    assertThat(client.get("/services/web").body()).doesNotContain(FIRST).doesNotContain("egistry");
  }

  @Test
  void anUpdateWithoutItKeepsWhatIsThere() throws IOException {
    post("/services/create", "alpine", FIRST);

    assertThat(update("", "busybox", null).status()).isEqualTo(200);
    assertThat(opened(service().registryAuth())).isEqualTo(FIRST);

    assertThat(update("&registryAuthFrom=spec", "alpine", null).status()).isEqualTo(200);
    assertThat(opened(service().registryAuth())).isEqualTo(FIRST);
  }

  @Test
  void anUpdateWithItReplacesWhatIsThereAndCanGoBack() throws IOException {
    post("/services/create", "alpine", FIRST);
    assertThat(update("", "busybox", SECOND).status()).isEqualTo(200);
    assertThat(opened(service().registryAuth())).isEqualTo(SECOND);
    assertThat(opened(service().previousRegistryAuth())).isEqualTo(FIRST);

    update("&registryAuthFrom=previous-spec", "busybox", null);
    assertThat(opened(service().registryAuth())).isEqualTo(FIRST);
    assertThat(opened(service().previousRegistryAuth())).isEqualTo(SECOND);

    update("&rollback=previous", "busybox", null);
    assertThat(opened(service().registryAuth())).isEqualTo(SECOND);
  }

  /** After a change of the password, a rollback could not pull the old image. */
  @Test
  void aRollbackKeepsTheNewerLoginOnlyForItsOwnRegistry() throws IOException {
    post("/services/create", "r.example:5000/app:1", FIRST);
    update("", "r.example:5000/app:2", SECOND);
    update("&rollback=previous", "r.example:5000/app:2", null);
    assertThat(service().spec().image()).isEqualTo("r.example:5000/app:1");
    assertThat(opened(service().registryAuth())).isEqualTo(SECOND);

    update("", "r.example:5000/other:1", FIRST);
    update("&rollback=previous", "r.example:5000/other:1", null);
    assertThat(opened(service().registryAuth())).isEqualTo(FIRST);

    update("", "s.example/app:1", SECOND);
    update("&rollback=previous", "s.example/app:1", null);
    assertThat(opened(service().registryAuth())).isEqualTo(FIRST);
  }

  /** Docker's client sends an empty object if its user has not logged in. */
  @Test
  void anEmptyLoginReplacesNone() throws IOException {
    post("/services/create", "r.example/app:1", FIRST);

    assertThat(update("", "r.example/app:2", "e30=").body())
        .contains("no login was sent for r.example/app:2, so the stored login stays");
    assertThat(opened(service().registryAuth())).isEqualTo(FIRST);
  }

  @Test
  void whereThereIsNoPreviousSpecItsCredentialsAreRefused() throws IOException {
    post("/services/create", "alpine", FIRST);

    Answer refused = update("&registryAuthFrom=previous-spec", "busybox", null);
    assertThat(refused.status()).isEqualTo(500);
    assertThat(refused.body()).contains("service does not have a previous spec");
    assertThat(update("&registryAuthFrom=moon", "busybox", null).status()).isEqualTo(500);
    assertThat(update("&registryAuthFrom=moon", "busybox", SECOND).status())
        .as("as in Docker, the source is not looked at when credentials come along")
        .isEqualTo(200);
  }

  private Answer update(String query, String image, @Nullable String auth) throws IOException {
    long version = entry().index();
    return post("/services/web/update?version=" + version + query, image, auth);
  }

  private Answer post(String target, String image, @Nullable String auth) throws IOException {
    String body =
        "{\"Name\":\"web\",\"TaskTemplate\":{\"ContainerSpec\":{\"Image\":\"" + image + "\"}}}";
    String header = auth == null ? "" : "X-Registry-Auth: " + auth + "\r\n";
    return client
        .send(
            "POST %s HTTP/1.1\r\nHost: docker\r\nContent-Type: application/json\r\n%sContent-Length: %d\r\n\r\n%s"
                .formatted(target, header, body.length(), body))
        .answer("POST");
  }

  private Versioned<Service> entry() {
    return world.activeSwarm().orElseThrow().view().current().services().values().iterator().next();
  }

  private Service service() {
    return entry().value();
  }

  private String opened(@Nullable Sealed sealed) {
    return world.activeSwarm().orElseThrow().secretBox().decrypt(Objects.requireNonNull(sealed));
  }
}
