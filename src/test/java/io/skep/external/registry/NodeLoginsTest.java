package io.skep.external.registry;

import static io.skep.external.registry.LoginChoiceTest.login;
import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class NodeLoginsTest {
  private static final String IMAGE = "r.example/shop/web:1";
  private static final String HELPER =
      "cat >>~/asked; echo \"{\\\"Username\\\":\\\"ci\\\",\\\"Secret\\\":\\\"$(cat ~/secret)$SKEP_KEY\\\"}\"";

  private final Path folder;
  private final List<String> shown = new ArrayList<>();

  NodeLoginsTest(@TempDir Path folder) {
    this.folder = folder;
  }

  private static RegistryLoginSettings settings(String own) {
    return RegistryLoginSettings.of(
        ConfigFactory.parseString("skep.node-login {" + own + "}")
            .withFallback(ConfigFactory.defaultReferenceUnresolved()));
  }

  private NodeLogins withHelper(String script, int seconds) throws IOException {
    Files.writeString(folder.resolve("config.json"), "{\"credHelpers\":{\"r.example\":\"x\"}}");
    Files.writeString(folder.resolve("secret"), "own");
    Files.setPosixFilePermissions(
        Files.writeString(folder.resolve("docker-credential-x"), "#!/bin/sh\n" + script),
        PosixFilePermissions.fromString("rwx------"));
    return new NodeLogins(
        settings("registries = [\"r.example/shop\"], timeout = " + seconds + "s"),
        Map.of(
            "PATH",
            folder + ":/usr/bin:/bin",
            "DOCKER_CONFIG",
            folder.toString(),
            "HOME",
            "/nonexistent",
            "SKEP_KEY",
            "leaked"),
        () -> 0);
  }

  /** Asks a registry that accepts one password, and returns the remark. */
  private String pull(NodeLogins logins, String image, String stored, String accepted)
      throws InterruptedException {
    return logins
        .tryLogins(
            image,
            stored,
            login -> {
              shown.add(Login.of(login).password());
              return shown.getLast();
            },
            password -> !password.equals(accepted))
        .refusalHint();
  }

  @Test
  void theHelperIsAskedOnlyWhenNoLoginAtHandWorks() throws Exception {
    NodeLogins logins = withHelper(HELPER, 60);

    pull(logins, IMAGE, login("stored", "r.example"), "stored");
    assertThat(folder.resolve("asked")).doesNotExist();
    pull(logins, IMAGE, login("stored", "r.example"), "own");
    pull(logins, IMAGE, "", "own");
    assertThat(folder.resolve("asked")).hasContent("r.example");
    Files.writeString(folder.resolve("secret"), "renewed");
    pull(logins, IMAGE, "", "renewed");

    assertThat(shown).containsExactly("stored", "stored", "own", "own", "own", "renewed");
  }

  @Test
  void aPublicImageIsPulledAlthoughTheOwnLoginHasExpired() throws Exception {
    NodeLogins logins = withHelper(HELPER, 60);

    assertThat(pull(logins, IMAGE, "", "")).isEmpty();
    assertThat(shown).containsExactly("own", "");
    assertThat(pull(logins, IMAGE, "", "other")).contains("refuses the node's own login");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "r.example/shopping/web",
        "r.example/shop/../bank",
        "r.example:1/shop/web",
        "shop"
      })
  void otherImagesGetOnlyTheStoredLogin(String image) throws Exception {
    assertThat(pull(withHelper(HELPER, 60), image, login("stored", "s.example"), "own"))
        .contains("the stored login is for another registry");
    assertThat(shown).containsExactly("stored");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "echo hunter2 | the answer of docker-credential-x is not JSON",
        "echo hunter2; exit 3 | docker-credential-x failed with status 3",
        "yes hunter2 | docker-credential-x prints more than 65536 bytes",
        "echo credentials not found; exit 1 | gives none for this registry",
        "echo '[1]' | gives none for this registry"
      })
  void aBrokenHelperIsNamedAndNeverQuoted(String script, String remark) throws Exception {
    assertThat(pull(withHelper(script, 60), IMAGE, "", "own"))
        .contains(remark)
        .doesNotContain("hunter2");
  }

  @Test
  void aHelperThatHangsIsKilledAndLeftAloneForAWhile() throws Exception {
    NodeLogins logins = withHelper("echo $$ >>~/pids; exec sleep 600", 1);

    assertThat(pull(logins, IMAGE, "", "own")).contains("did not end within 1 s");
    assertThat(pull(logins, IMAGE, "", "own")).contains("did not end within 1 s");

    List<String> started = Files.readAllLines(folder.resolve("pids"));
    assertThat(started).hasSize(1);
    await().until(() -> ProcessHandle.of(Long.parseLong(started.getFirst())).isEmpty());
  }

  @Test
  void dockerHubIsNamedAsInImages() {
    RegistryLoginSettings hub = settings("registries = [\"docker.io/shop\"]");

    assertThat(hub.covers("shop/web:1@sha256:00")).isTrue();
    assertThat(hub.covers("nginx")).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"https://r.example", "*", "shop", "r.example/", "r.example/app:1", ""})
  void anEntryThatNoImageStartsWithIsRefused(String entry) {
    assertThatThrownBy(() -> settings("registries = [\"" + entry + "\"]"))
        .hasMessageContaining("skep.node-login.registries: " + entry + " (expected: ");
  }
}
