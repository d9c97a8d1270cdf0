package io.skep.external.registry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.external.registry.LoginCheck.Verdict;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LoginChoiceTest {
  static String login(String password, String server) {
    String json =
        password.isEmpty()
            ? "{\"serveraddress\":\"%s\"}".formatted(server)
            : "{\"username\":\"ci\",\"password\":\"%s\",\"serveraddress\":\"%s\"}"
                .formatted(password, server);
    return Base64.getUrlEncoder().encodeToString(json.getBytes(UTF_8));
  }

  @ParameterizedTest
  @CsvSource({
    "new, ACCEPTED, ACCEPTED, new",
    "new, UNKNOWN, ACCEPTED, new",
    "new, REFUSED, ACCEPTED, old",
    "new, REFUSED, REFUSED, new",
    "new, REFUSED, UNKNOWN, new",
    "'', ACCEPTED, ACCEPTED, old",
    "'', UNKNOWN, UNKNOWN, old",
    "'', ACCEPTED, REFUSED, ''"
  })
  void aLoginThatWorksIsReplacedOnlyByOneThatMayWork(
      String password, Verdict ofSent, Verdict ofStored, String kept) {
    String sent = login(password, "r.example");
    List<String> stored = List.of(login("old", "r.example"));

    String chosen =
        LoginChoice.choose(
            "r.example/app", sent, stored, it -> it.equals(sent) ? ofSent : ofStored);

    assertThat(Login.of(chosen).password()).isEqualTo(kept);
  }

  @ParameterizedTest
  @CsvSource({
    "r.example:5000, r.example:5000/app:1, true",
    "https://R.example:443/v2/, r.example/app, true",
    "https://index.docker.io/v1/, nginx, true",
    "docker.io, docker.io/shop/web, true",
    "'', r.example/app, true",
    "[::1]:5000, [::1]:5000/app, true",
    "r.example:5000, r.example:5001/app, false",
    "r.example, nginx, false",
    "https://index.docker.io/v1/, r.example/app, false"
  })
  void aLoginIsOnlyForTheRegistryThatItNames(String server, String image, boolean goes) {
    assertThat(Login.of(login("secret", server)).isFor(image)).isEqualTo(goes);
  }
}
