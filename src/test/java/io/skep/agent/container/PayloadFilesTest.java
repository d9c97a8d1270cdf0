package io.skep.agent.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.agent.ManualClock;
import io.skep.agent.Tasks;
import io.skep.agent.engine.Confinement;
import io.skep.agent.host.ContainerNetworks;
import io.skep.agent.host.TmpfsDirectory;
import io.skep.agent.memory.InMemoryEngine;
import io.skep.agent.memory.Program;
import io.skep.agent.store.StoredTask;
import io.skep.agent.volume.NodeVolumes;
import io.skep.external.csi.VolumeDrivers;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.Mount;
import io.skep.model.template.TemplateException;
import io.skep.protocol.AssignedTask;
import io.skep.protocol.Payload;
import io.skep.protocol.TaskDependencies;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which files a container gets for the secrets and configs of its task. */
final class PayloadFilesTest {
  @TempDir Path folder;
  private TmpfsDirectory memory;
  private PayloadFiles files;
  private Object uid;
  private Object gid;

  @BeforeEach
  void open() throws IOException {
    memory = TmpfsDirectory.at(folder.resolve("memory"));
    files = new PayloadFiles(memory);
    uid = Files.getAttribute(folder, "unix:uid");
    gid = Files.getAttribute(folder, "unix:gid");
  }

  private String file(String name, int mode) {
    return "{\"Name\":\"%s\",\"UID\":\"%s\",\"GID\":\"%s\",\"Mode\":%d}"
        .formatted(name, uid, gid, mode);
  }

  private static AssignedTask task(String container, Payload... payloads) {
    return Tasks.of("t1", container)
        .withDependencies(
            new TaskDependencies(
                "host",
                "linux",
                "x86_64",
                Arrays.asList(payloads),
                List.of(),
                List.of(),
                List.of()));
  }

  private static Payload payload(String object, String text, String templating) {
    String base64 = Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    return new Payload(object, base64, templating);
  }

  private List<Mount> write(AssignedTask task) {
    ContainerSpec spec = Tasks.container(task);
    return files.write(task, TaskTemplates.expandSpec(task, spec), () -> Confinement.NONE);
  }

  @Test
  void eachIsAFileWithItsModeBoundInReadOnly() throws IOException {
    AssignedTask task =
        task(
            "{\"Image\":\"app\",\"Secrets\":[{\"File\":"
                + file("one", 0400)
                + ",\"SecretID\":\"s1\",\"SecretName\":\"one\"}],\"Configs\":[{\"File\":"
                + file("/etc/app.conf", 0444)
                + ",\"ConfigID\":\"c1\",\"ConfigName\":\"cfg\"},{\"Runtime\":{},\"ConfigID\":\"c2\",\"ConfigName\":\"cred\"}]}",
            payload("secret|s1", "hidden", null),
            payload("config|c1", "shown", null));

    List<Mount> mounts = write(task);

    assertThat(mounts)
        .extracting(Mount::type, Mount::target, Mount::readOnly)
        .containsExactly(
            org.assertj.core.groups.Tuple.tuple("bind", "/run/secrets/one", true),
            org.assertj.core.groups.Tuple.tuple("bind", "/etc/app.conf", true));
    Path secret = Path.of(mounts.getFirst().source());
    assertThat(secret).startsWith(folder).hasContent("hidden");
    assertThat((int) Files.getAttribute(secret, "unix:mode") & 07777).isEqualTo(0400);
    assertThat((int) Files.getAttribute(secret.getParent(), "unix:mode") & 0777).isEqualTo(0700);

    files.delete(task);
    assertThat(secret.getParent()).doesNotExist();
  }

  @Test
  void aPayloadThatIsATemplateNamesItsTaskItsEnvironmentAndOtherPayloads() {
    AssignedTask task =
        task(
            "{\"Image\":\"app\",\"Env\":[\"A={{.Service.Name}}\"],\"Secrets\":[{\"File\":"
                + file("one", 0444)
                + ",\"SecretID\":\"s1\",\"SecretName\":\"first\"},{\"File\":"
                + file("t", 0444)
                + ",\"SecretID\":\"s2\",\"SecretName\":\"tpl\"}]}",
            payload("secret|s1", "{{raw}}", null),
            payload("secret|s2", "{{.Node.Hostname}} {{env \"A\"}} {{secret \"one\"}}", "golang"));

    assertThat(Path.of(write(task).getLast().source())).hasContent("host all {{raw}}");
  }

  @Test
  void aTaskThatCannotHaveItsPayloadsIsToldWhy() {
    String container =
        "{\"Image\":\"app\",\"Secrets\":[{\"File\":"
            + file("one", 0444)
            + ",\"SecretID\":\"s1\",\"SecretName\":\"one\"}]}";

    assertThatThrownBy(() -> write(task(container)))
        .isInstanceOf(TemplateException.class)
        .hasMessage("secret not found: one");
    assertThatThrownBy(() -> write(task(container, payload("secret|s1", "x", "jinja"))))
        .hasMessage("unrecognized template type");
    assertThatThrownBy(
            () -> write(task(container, payload("secret|s1", "{{secret \"no\"}}", "golang"))))
        .hasMessageContaining("secret target no not found");
    assertThatThrownBy(
            () ->
                write(
                    task(
                        container.replace("\"UID\":\"" + uid, "\"UID\":\"root"),
                        payload("secret|s1", "x", null))))
        .hasMessage("strconv.Atoi: parsing \"root\": invalid syntax");
  }

  /**
   * The files are mounted into the container. If they were deleted when it ends, {@code docker
   * restart} would fail.
   */
  @Test
  void theyStayUntilTheContainerIsRemoved() {
    ManualClock clock = new ManualClock();
    InMemoryEngine engine = new InMemoryEngine(clock).withImage("app", Program.runsUntilStopped());
    TaskWork work =
        new TaskWork(
            engine,
            ContainerNetworks.none(""),
            clock,
            files,
            new TaskSockets(memory, null),
            new NodeVolumes(VolumeDrivers.NONE, engine, InstantSource.system()));
    AssignedTask task =
        task(
            "{\"Image\":\"app\",\"Secrets\":[{\"File\":"
                + file("one", 0444)
                + ",\"SecretID\":\"s1\",\"SecretName\":\"one\"}]}",
            payload("secret|s1", "hidden", null));
    Path secret = folder.resolve("memory").resolve("t1").resolve("0");

    work.create(task);
    work.start(task, task.status());
    engine.crash(task.name(), 1);
    work.inspect(task, task.status());
    work.shutDown(task);
    work.deleteUnusedFiles(task);
    assertThat(secret).hasContent("hidden");

    engine.remove(task.name());
    work.deleteUnusedFiles(task);
    assertThat(secret.getParent()).doesNotExist();
  }

  @Test
  void theAgentsStoreHasNoPayloadAndKnowsThatOneIsMissing() {
    AssignedTask task = task("{\"Image\":\"app\"}", payload("secret|s1", "hidden", null));
    StoredTask bare = StoredTask.ofNewTask(task).withoutSecrets();

    assertThat(bare.task().dependencies().payloads()).isEmpty();
    assertThat(bare.authLeftOut()).isTrue();
    assertThat(task.toString()).doesNotContain("aGlkZGVu").contains("secret|s1");
  }

  @Test
  void whatTasksThatAreGoneLeftIsDeleted() throws IOException {
    Path gone = memory.create("gone").orElseThrow();
    Path kept = memory.create("kept").orElseThrow();
    Files.writeString(gone.resolve("0"), "hidden");

    memory.retainOnly(Set.of("kept"));

    assertThat(gone).doesNotExist();
    assertThat(kept).exists();
  }
}
