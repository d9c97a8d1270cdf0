package io.skep.dispatcher;

import static io.skep.dispatcher.AssignedTasks.status;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.skep.entity.secret.SecretEvent.SecretCreated;
import io.skep.entity.task.TaskEvent;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.model.Recorded;
import io.skep.model.Release;
import io.skep.model.SealedBytes;
import io.skep.model.TaskId;
import io.skep.model.spec.PayloadSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.container.LogDriver;
import io.skep.protocol.AssignedTask;
import io.skep.protocol.DriverSupply;
import io.skep.protocol.TaskDependencies;
import io.skep.protocol.secret.SecretAnswer;
import io.skep.protocol.secret.SecretAnswer.Failure;
import io.skep.protocol.secret.SecretAnswer.Value;
import io.skep.protocol.secret.SecretDrivers;
import io.skep.protocol.secret.SecretRequest;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.World;
import io.skep.testdata.Life;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When the leader asks a driver, and what the node then gets. */
final class DriverSecretsTest implements SecretDrivers {
  private static final NodeId NODE = new NodeId("n1");
  private static final TaskId TASK = new TaskId("t1");
  private static final String SPEC =
      """
      {"ContainerSpec":{"Image":"app","Secrets":[
         {"File":{"Name":"a"},"SecretID":"driven","SecretName":"pw.v2"},
         {"File":{"Name":"b"},"SecretID":"driven","SecretName":"pw.v2"},
         {"File":{"Name":"c"},"SecretID":"stored","SecretName":"stored"}]}}
      """;

  private final List<SecretRequest> requests = new ArrayList<>();
  private final List<CompletableFuture<SecretAnswer>> answers = new ArrayList<>();
  private final List<String> rejections = new ArrayList<>();
  private final List<AssignedTask> resent = new ArrayList<>();
  private final DriverSecrets secrets =
      new DriverSecrets(this, it -> deliver(it.task()), (_, why) -> rejections.add(why));
  private final AssignmentBuilder assignment = new AssignmentBuilder(AssignedTasks.DECRYPTER);
  private SwarmView view = SwarmView.empty();

  @Override
  public CompletableFuture<Optional<Failure>> checkEnabled(String driver) {
    throw new AssertionError("only a creation looks a driver up");
  }

  @Override
  public CompletableFuture<SecretAnswer> getSecret(String driver, SecretRequest request) {
    requests.add(request);
    answers.add(new CompletableFuture<>());
    return answers.getLast();
  }

  @BeforeEach
  void assignATask() throws IOException {
    SealedBytes data = new SealedBytes(new byte[1]);
    Map<String, String> labels = Map.of(PayloadSpec.VERSION_OF_LABEL, "pw");
    happens(
        "secret|driven",
        new SecretCreated(
            new PayloadSpec("pw.v2", labels, new LogDriver("vault", null), null), data));
    happens("secret|stored", new SecretCreated(new PayloadSpec("stored", null, null, null), data));
    TaskSpec spec = new JsonMapper().readValue(SPEC, TaskSpec.class);
    AssignedTasks.assign(new World(), TASK.value(), spec)
        .log()
        .forEach(event -> happens(event.persistenceId(), event.recorded().event()));
  }

  private void happens(String id, Object event) {
    Meta meta = new Meta(Life.START, Principal.system("test"), Cause.event(1));
    view = view.apply(new LoggedEvent(view.index() + 1, id, new Recorded<>(meta, event)));
    secrets.dropUnneeded(view);
  }

  private void reaches(TaskState state) {
    happens("task|t1", new TaskEvent.TaskStatusChanged(status(state)));
  }

  private void deliver(TaskId task) {
    secrets.deliver(
        view,
        task,
        id -> resent.addAll(secrets.supply(view, assignment.of(view, id, true).stream().toList())));
  }

  private TaskDependencies register(TaskId... lacking) {
    secrets.onRegistered(view, NODE, Release.CURRENT, List.of(lacking));
    return secrets
        .supply(view, assignment.all(view, NODE, List.of(lacking)))
        .getFirst()
        .dependencies();
  }

  private static List<String> payloads(TaskDependencies met) {
    return met.payloads().stream().map(each -> each.object() + " " + each.base64()).toList();
  }

  @Test
  void aTaskIsSentAtOnceAndAgainWithItsValue() {
    TaskDependencies first = register();
    assertThat(first.drivers()).isEqualTo(DriverSupply.PENDING);
    assertThat(first.payloads()).isEmpty();

    answers.getFirst().complete(new Value("dg=="));

    assertThat(payloads(resent.getFirst().dependencies()))
        .containsExactly("secret|stored eA==", "secret|driven dg==");
    assertThat(register()).as("after a new connection").isEqualTo(resent.getFirst().dependencies());
    assertThat(requests).extracting(SecretRequest::secretName).containsExactly("pw");
  }

  @Test
  void aFailureNamesTheSecretAndTheDriverAndIsNotRemembered() {
    register();
    answers.getFirst().complete(new Failure("failed: sealed"));

    assertThat(resent.getFirst().dependencies().drivers())
        .isEqualTo(new DriverSupply(List.of(), "secret pw.v2: driver vault failed: sealed"));
    assertThat(register().drivers()).isEqualTo(DriverSupply.PENDING);
    assertThat(requests).hasSize(2);
  }

  @Test
  void theCallEndsWhenTheTaskNeedsNoValueAnyMore() {
    register();
    reaches(TaskState.READY);

    assertThat(answers.getFirst()).isCancelled();
    assertThat(resent).isEmpty();
  }

  @Test
  void aTaskThatHasStartedNeverGetsAnotherValue() {
    reaches(TaskState.RUNNING);

    assertThat(register().payloads()).isEmpty();
    assertThat(register(TASK).payloads()).isEmpty();
    assertThat(requests).isEmpty();
  }

  @Test
  void aPreparedTaskGetsAValueOnceMoreAfterAReboot() {
    reaches(TaskState.READY);
    assertThat(register().drivers()).isNull();
    assertThat(register(TASK).drivers()).isEqualTo(DriverSupply.PENDING);

    answers.getFirst().complete(new Value("dg=="));

    assertThat(resent.getFirst().dependencies().payloads()).hasSize(2);
    assertThat(register().payloads()).isEmpty();
    assertThat(requests).hasSize(1);
  }

  /** The node had created the container, but the reboot came before its report was stored. */
  @Test
  void aTaskThatIsMarkedAsWaitingAlwaysGetsADelivery() {
    register(TASK);
    answers.getFirst().complete(new Value("dg=="));
    reaches(TaskState.READY);
    resent.clear();

    assertThat(register().drivers()).isEqualTo(DriverSupply.PENDING);
    assertThat(resent.getFirst().dependencies().payloads()).hasSize(2);
  }

  @Test
  void anOlderAgentGetsNoSuchTask() {
    secrets.onRegistered(view, NODE, Release.V0_2, List.of());

    assertThat(secrets.supply(view, assignment.all(view, NODE, List.of()))).isEmpty();
    assertThat(rejections)
        .containsExactly(
            "secret pw.v2: driver vault is unknown to the Skep on this node: upgrade it");
    assertThat(requests).isEmpty();
  }
}
