package io.skep.dispatcher;

import static io.skep.dispatcher.AssignedTasks.status;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.skep.entity.network.NetworkEvent.NetworkCreated;
import io.skep.entity.secret.SecretEvent.SecretCreated;
import io.skep.entity.task.TaskCommand.ReportTaskStatus;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.model.Recorded;
import io.skep.model.SealedBytes;
import io.skep.model.TaskId;
import io.skep.model.spec.NetworkAttachment;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.NodeNetwork;
import io.skep.model.spec.PayloadSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.TaskState;
import io.skep.protocol.AssignedTask;
import io.skep.protocol.Payload;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.World;
import io.skep.testdata.Life;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Which networks, secrets and configs a node gets with a task. */
final class AssignedDependenciesTest {
  private static final NodeId NODE = new NodeId("n1");
  private static final TaskId TASK = new TaskId("t1");
  private static final String SPEC =
      """
      {"ContainerSpec":{"Image":"app","Secrets":[
         {"File":{"Name":"f"},"SecretID":"s1","SecretName":"s"}]},
       "Networks":[{"Target":"span"},{"Target":"lan","Aliases":["a"],"DriverOpts":{"b":"c"}},
         {"Target":"host","Aliases":["a"]}]}
      """;

  private final AssignmentBuilder assignment = new AssignmentBuilder(AssignedTasks.DECRYPTER);

  private SwarmView view = SwarmView.empty();

  private void happens(String id, Object event) {
    Meta meta = new Meta(Life.START, Principal.system("test"), Cause.event(1));
    view = view.apply(new LoggedEvent(view.index() + 1, id, new Recorded<>(meta, event)));
  }

  private void network(String name, String driver, boolean predefined) {
    NetworkSpec spec =
        new NetworkSpec(
            name,
            null,
            driver,
            null,
            false,
            false,
            false,
            false,
            null,
            null,
            null,
            predefined,
            null);
    happens("network|" + name, new NetworkCreated(spec));
  }

  private void task(TaskState state) throws IOException {
    TaskSpec spec = new JsonMapper().readValue(SPEC, TaskSpec.class);
    World world =
        AssignedTasks.assign(new World(), TASK.value(), spec)
            .task(TASK.value(), new ReportTaskStatus(NODE, status(state)));
    world.log().forEach(event -> happens(event.persistenceId(), event.recorded().event()));
  }

  /** Networks with a local driver must not be treated as overlays, which nodes do not support. */
  @Test
  void eachNetworkIsTheEnginesTheNodesOrNotCarried() throws IOException {
    network("span", "overlay", false);
    network("lan", "macvlan", false);
    network("host", "host", true);
    task(TaskState.PREPARING);

    AssignedTask told = assignment.of(view, TASK).orElseThrow();

    assertThat(told.spec().networks()).containsExactly(new NetworkAttachment("host", null, null));
    assertThat(told.dependencies().networksNotCarried()).containsExactly("span");
    NodeNetwork made = told.dependencies().networks().getFirst();
    assertThat(made.id()).isEqualTo("lan");
    assertThat(made.aliases()).containsExactly("a");
    assertThat(made.driverOpts()).containsEntry("b", "c");
  }

  @Test
  void aContainerThatIsThereHasItsSecretsUnlessTheHostWasRestarted() throws IOException {
    happens(
        "secret|s1",
        new SecretCreated(new PayloadSpec("s", null, null, null), new SealedBytes(new byte[1])));
    task(TaskState.RUNNING);

    assertThat(secrets(List.of())).isEmpty();
    assertThat(secrets(List.of(TASK))).extracting(Payload::object).containsExactly("secret|s1");
  }

  private @Nullable List<Payload> secrets(List<TaskId> lacking) {
    return assignment.all(view, NODE, lacking).getFirst().dependencies().payloads();
  }
}
