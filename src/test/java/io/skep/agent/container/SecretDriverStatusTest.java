package io.skep.agent.container;

import static io.skep.model.spec.TaskState.FAILED;
import static io.skep.model.spec.TaskState.PREPARING;
import static io.skep.model.spec.TaskState.READY;
import static io.skep.model.spec.TaskState.REJECTED;
import static io.skep.model.spec.TaskState.RUNNING;
import static io.skep.model.spec.TaskState.SHUTDOWN;
import static io.skep.model.spec.TaskState.STARTING;
import static io.skep.testbed.Wait.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.agent.AgentBench;
import io.skep.agent.PlainAgent;
import io.skep.agent.Tasks;
import io.skep.agent.host.ContainerNetworks;
import io.skep.agent.host.TestDispatcher;
import io.skep.agent.host.TmpfsDirectory;
import io.skep.agent.memory.Call.Operation;
import io.skep.model.NodeId;
import io.skep.protocol.AssignedTask;
import io.skep.protocol.DriverSupply;
import io.skep.protocol.Payload;
import io.skep.protocol.TaskDependencies;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What an agent does with a task while drivers are asked for its secrets, and afterwards. */
final class SecretDriverStatusTest extends AgentBench {
  private static final DriverSupply SEALED = new DriverSupply(List.of(), "the vault is sealed");

  /** An agent that starts removes the unknown files of its node, also those of another JVM. */
  private static final NodeId NODE = new NodeId("drivervalues0000000000000");

  private final TmpfsDirectory memory = TmpfsDirectory.find(NODE.value());
  private final String id = UUID.randomUUID().toString();
  private AssignedTask awaiting = task;

  @BeforeEach
  void referToASecret() throws IOException {
    String container =
        """
        {"Image":"app","Secrets":[{"SecretID":"s1","SecretName":"pw",
          "File":{"Name":"pw","UID":"%s","GID":"%s","Mode":256}}]}
        """
            .formatted(
                Files.getAttribute(folder, "unix:uid"), Files.getAttribute(folder, "unix:gid"));
    String spec = "{\"ContainerSpec\":" + container + "}";
    awaiting = Tasks.on(NODE, id, spec, List.of()).withDependencies(met(DriverSupply.PENDING));
  }

  @AfterEach
  void loseTheFiles() {
    memory.delete(id);
  }

  private TestDispatcher leader() {
    ContainerNetworks none = ContainerNetworks.none("");
    return new TestDispatcher(
        kit, PlainAgent.create(NODE, TestDispatcher.QUICK, engine, none, folder, clock));
  }

  private static TaskDependencies met(DriverSupply supply, Payload... payloads) {
    return TaskDependencies.NONE.withPayloads(List.of(payloads), supply);
  }

  private AssignedTask with(String value, @Nullable String templating) {
    String base64 = Base64.getEncoder().encodeToString(value.getBytes(UTF_8));
    return awaiting.withDependencies(
        met(
            new DriverSupply(List.of("secret|s1"), null),
            new Payload("secret|s1", base64, templating)));
  }

  private Path file() {
    return memory.create(id).orElseThrow().resolve("0");
  }

  @Test
  void theImageIsPulledWhileTheValueIsAwaited() {
    try (TestDispatcher leader = leader().open(awaiting)) {
      leader.until(awaiting, PREPARING);
      await().until(() -> engine.calls().stream().anyMatch(it -> it.operation() == Operation.PULL));
      assertThat(heard(Operation.CREATE, awaiting)).isZero();

      leader.assign(with("hush", null)).until(awaiting, RUNNING);
      assertThat(file()).hasContent("hush");
    }
  }

  @Test
  void aFailureRejectsTheTaskWithItsWords() {
    try (TestDispatcher leader = leader().open(awaiting)) {
      assertThat(
              leader.assign(awaiting.withDependencies(met(SEALED))).until(awaiting, REJECTED).err())
          .isEqualTo("the vault is sealed");
      assertThat(heard(Operation.CREATE, awaiting)).isZero();
    }
  }

  /** A new leader may not have the reports of a task yet, and then asks the driver again. */
  @Test
  void aRunningTaskIgnoresWhatTheDriverSaysLater() {
    try (TestDispatcher leader = leader().open(with("first", null))) {
      leader.until(awaiting, RUNNING);
      leader
          .assign(awaiting)
          .assign(awaiting.withDependencies(met(SEALED)))
          .assign(with("second", null));
      leader.assign(awaiting.withDesired(SHUTDOWN)).until(awaiting, SHUTDOWN);

      assertThat(leader.states(awaiting)).endsWith(RUNNING, SHUTDOWN);
      assertThat(file()).hasContent("first");
    }
  }

  @Test
  void aContainerThatHasLostItsFilesWaitsForTheDriver() {
    try (TestDispatcher leader = leader().open(with("first", null).withDesired(READY))) {
      leader.until(awaiting, READY);
      loseTheFiles();
      leader.assign(awaiting).until(awaiting, STARTING);

      assertThat(
              leader.assign(awaiting.withDependencies(met(SEALED))).until(awaiting, FAILED).err())
          .isEqualTo("starting container failed: the vault is sealed");
      assertThat(heard(Operation.START, awaiting)).isZero();
    }
  }

  @Test
  void theErrorOfATemplateDoesNotQuoteTheValue() {
    try (TestDispatcher leader = leader().open(with("{{hush}}", "golang"))) {
      assertThat(leader.until(awaiting, REJECTED).err())
          .startsWith("the template of secret target pw cannot be expanded")
          .doesNotContain("hush");
    }
  }
}
