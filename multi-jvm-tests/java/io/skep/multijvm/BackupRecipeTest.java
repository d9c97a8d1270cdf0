package io.skep.multijvm;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.model.json.PlainJson;
import io.skep.multijvm.stacks.StandIns;
import io.skep.testbed.ComposeTools;
import io.skep.testbed.EngineTest;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The recipe in {@code deploy/example/backup}, with the file of its README: plain files in S3.
 * {@code TryUpkeep} has PostgreSQL over SFTP.
 */
@EngineTest
@Tag("exhaustive")
final class BackupRecipeTest {
  private static final String APPLICATION =
      """
      x-skep-format: stack
      services:
        web:
          image: busybox
          command: sleep 9999
          init: true
          volumes: ["uploads:/uploads"]
          deploy: {placement: {constraints: [node.role == worker]}}
        s3:
          image: rclone
          command: serve s3 --addr :9000 --auth-key access,secret12 /tmp
          networks: {default: {aliases: [storage]}}
          deploy: {placement: {constraints: [node.role == manager]}}
      volumes:
        uploads:
      """;

  private static final String LISTING = "cd /uploads; stat -c '%n %u %a' . *; cat *.txt";

  @TempDir Path project;
  private Swarm swarm;

  @Test
  void filesComeBackOnAnotherHostWithTheirOwners() throws IOException {
    try (Swarm started = Swarm.start("restic", 3)) {
      swarm = started;
      writeProject();
      deploy("-c compose.yaml -c backup.yaml shop").orThrow();
      inWeb("cd /uploads; echo one >a.txt; chown 33 . a.txt; chmod 750 .; ln -s a.txt link");
      skep("restart --yes shop_backup");
      String older = inWeb(LISTING);
      String snapshot =
          skep("run -n shop_backup -- volume-backup list")
              .replaceFirst("(?s).*\n([0-9a-f]{8}) .*", "$1");

      skep("data move --yes shop_web");
      inWeb("echo two >/uploads/b.txt");
      skep("restart --yes shop_backup");
      String latest = inWeb(LISTING);

      // A copy of the stack uses the same repository and name.
      Files.writeString(
          project.resolve("copy.yaml"),
          "services: {s3: {deploy: {replicas: 0}}, backup: {networks: [shop]}}\n"
              + "networks: {shop: {external: true, name: shop_default}}");
      deploy("-c compose.yaml -c backup.yaml -c copy.yaml staging").orThrow();
      swarm.docker(0).ok("stack", "rm", "staging");

      String lost = volume().at("/node/name").asText();
      swarm.lan().isolate(lost);
      await().until(() -> volume().at("/node/state").asText().equals("down"));
      Ran failed = run("skep data restore --yes shop_web 00000000");
      assertThat(failed.exit()).isOne();
      assertThat(failed.err()).contains("the restore has failed", "is as it was");
      assertThat(skep("data restore --yes shop_web")).contains("runs with the restored data");
      assertThat(inWeb(LISTING)).isEqualTo(latest).contains("two");
      assertThat(skep("why shop_web")).contains(" restored shop_web: data from a backup");

      swarm.docker(0).ok("node", "rm", "--force", lost);
      skep("stop --yes shop_web");
      Ran unclear = run("skep data restore --yes shop_web");
      assertThat(unclear.exit()).isOne();
      assertThat(unclear.out()).contains("add the ID of a snapshot");
      assertThat(skep("data restore --yes shop_web " + snapshot))
          .contains("old copy", "when you start it");
      skep("start --yes shop_web");
      assertThat(inWeb(LISTING)).isEqualTo(older).contains("a.txt 33");
      skep("health shop_web");

      inWeb("rm /uploads/*");
      Ran emptied = run("skep restart --yes shop_backup");
      assertThat(emptied.exit()).isNotZero();
      assertThat(emptied.out() + emptied.err()).contains("/data is empty, but has had files");

      swarm.docker(0).ok("stack", "rm", "shop");
      int home = lost.equals(swarm.host(1).name()) ? 2 : 1;
      await()
          .until(() -> swarm.host(home).docker().run("volume", "rm", "shop_uploads").exit() == 0);
      await()
          .untilAsserted(
              () ->
                  assertThat(skep("data volumes"))
                      .doesNotContainPattern("(?m)^shop_uploads +" + swarm.host(home).name()));
    }
  }

  private void writeProject() throws IOException {
    StandIns.load(swarm.host(0).docker(), "rclone");
    StandIns.load(swarm.host(0).docker(), "debian:13-slim", StandIns.assemble("restic"));
    String readme = Files.readString(Path.of("deploy/example/backup/README.md"));
    Files.writeString(
        project.resolve("backup.yaml"),
        readme
            .replaceFirst("(?s).*?```yaml\n(.*?)```.*", "$1")
            .replace("https://s3.example.com", "http://storage:9000"));
    Files.writeString(project.resolve("compose.yaml"), APPLICATION);
    // As an editor on Windows saves them.
    Files.writeString(project.resolve("backup-password"), "\uFEFFpassword\r\n");
    Files.writeString(
        project.resolve("backup-s3-credentials"),
        "\uFEFF[default]\r\naws_access_key_id = access\r\naws_secret_access_key = secret12\r\n");
    Ran.of(List.of("cp", "-r", "deploy/example/backup", project.toString())).orThrow();
  }

  private Ran run(String script) {
    ProcessBuilder shell = new ProcessBuilder("sh", "-ec", script).directory(project.toFile());
    shell.environment().put("PATH", Path.of("").toAbsolutePath() + ":" + ComposeTools.path());
    shell.environment().put("SKEP_NO_BUILD", "1");
    shell.environment().put("DOCKER_HOST", swarm.daemon(0).uri().toString());
    Ran ran = Ran.of(shell);
    System.out.println("$ " + script + "\n" + ran.err() + ran.out());
    return ran;
  }

  private String skep(String arguments) {
    return run("skep " + arguments).orThrow();
  }

  private Ran deploy(String arguments) {
    return run("skep deploy --build --yes " + arguments);
  }

  private String inWeb(String script) {
    return swarm.docker(0).ok("exec", "shop_web.1", "sh", "-ec", script);
  }

  private JsonNode volume() throws IOException {
    return PlainJson.MAPPER
        .readTree(
            swarm.daemon(0).skep("data", "volumes", "--json", "--no-sizes", "shop_web").orThrow())
        .at("/volumes/0");
  }
}
