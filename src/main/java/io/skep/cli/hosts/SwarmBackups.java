package io.skep.cli.hosts;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.client.CommandFailed;
import io.skep.external.files.AtomicFile;
import io.skep.membership.hosts.HostFacts;
import io.skep.model.json.PlainJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Sets up and runs backups on managers, encrypted for an age key that only this machine stores. */
record SwarmBackups(String contextName, Consumer<String> progress) {
  private static final String REMOTE_DIRECTORY = "/var/backups/skep";

  static Path keyDirectory() {
    Map<String, String> environment = System.getenv();
    String configHome = environment.getOrDefault("XDG_CONFIG_HOME", "");
    String home = environment.getOrDefault("HOME", System.getProperty("user.home"));
    return (configHome.isEmpty() ? Path.of(home, ".config") : Path.of(configHome)).resolve("skep");
  }

  /** Backs up with a new key, stores it under the Docker context's name, returns the public key. */
  private String backUpWithNewKey(RemoteHost manager) {
    String script =
        "umask 077; mkdir -p %1$s && skep backup --host unix:///run/skep/skep.sock --json %1$s"
            .formatted(REMOTE_DIRECTORY);
    try {
      JsonNode result = PlainJson.MAPPER.readTree(manager.run(script));
      String recipient = result.path("recipient").asText();
      if (!recipient.matches("age1[0-9a-z]{20,}") || result.path("key").asText().isEmpty()) {
        throw manager.failure("skep backup has printed no key");
      }
      Path file = keyDirectory().resolve(contextName + "-" + recipient.substring(4, 12) + ".key");
      Files.createDirectories(keyDirectory());
      String text = "# public key: " + recipient + "\n" + result.path("key").asText() + "\n";
      AtomicFile.replace(file, text.getBytes(UTF_8), AtomicFile.PRIVATE);
      progress.accept(
          "The swarm's backups in "
              + REMOTE_DIRECTORY
              + " open only with "
              + file
              + ". Keep a copy of it.");
      return recipient;
    } catch (JsonProcessingException e) {
      throw manager.failure("skep backup has printed no JSON");
    } catch (IOException e) {
      throw new CommandFailed("cannot store the key of the backups: " + CommandFailed.reason(e));
    }
  }

  /** Enables daily backups on managers without them, reusing the other managers' public keys. */
  void enable(Map<RemoteHost, HostFacts> managers) {
    List<RemoteHost> withoutBackups =
        managers.entrySet().stream()
            .filter(each -> recipients(each.getValue()).findAny().isEmpty())
            .map(Map.Entry::getKey)
            .toList();
    if (withoutBackups.isEmpty()) {
      return;
    }
    List<String> existingKeys =
        managers.values().stream().flatMap(SwarmBackups::recipients).distinct().toList();
    String keys =
        existingKeys.isEmpty()
            ? backUpWithNewKey(withoutBackups.getFirst())
            : String.join(" ", existingKeys);
    String script =
        """
        set -e
        printf '%%s\\n' %s >/etc/skep/backup-recipients
        systemctl --quiet enable --now skep-backup.timer
        systemctl start skep-backup.service || {
          journalctl -u skep-backup -n 5 -o cat --no-pager >&2
          rm /etc/skep/backup-recipients
          systemctl --quiet disable --now skep-backup.timer
          exit 1
        }
        """
            .formatted(keys);
    withoutBackups.forEach(host -> host.run(script));
  }

  private static Stream<String> recipients(HostFacts host) {
    return Stream.of(host.get("backup-recipients").split(" "))
        .filter(key -> key.matches("age1[0-9a-z]+"));
  }

  /** Backs up now: with the manager's backup service if it is set up, or else with a new key. */
  void backUpNow(RemoteHost manager) {
    if (manager.run("! test -s /etc/skep/backup-recipients || echo yes").isBlank()) {
      var _ = backUpWithNewKey(manager);
    } else {
      manager.run("systemctl start skep-backup.service");
    }
    progress.accept("The swarm is backed up on " + manager.userAndHost());
  }
}
