package io.skep.command;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.CommandResult;
import io.skep.entity.CommandResult.Done;
import io.skep.entity.CommandResult.Refused;
import io.skep.entity.CommandResult.Unavailable;
import io.skep.entity.network.NetworkCommand.CreateNetwork;
import io.skep.entity.network.NetworkCommand.RemoveNetwork;
import io.skep.entity.service.ServiceCommand.CreateService;
import io.skep.entity.service.ServiceCommand.UpdateService;
import io.skep.entity.service.ServiceEvent.ServiceCreated;
import io.skep.entity.service.ServiceRejection.NameTaken;
import io.skep.model.NetworkId;
import io.skep.model.ServiceId;
import io.skep.model.spec.DeviceLabel;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.ServiceSpec;
import io.skep.testdata.Specs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Commands that depend on several objects wait only for those that could change the result. */
final class AdmissionControlTest {
  private static final Duration LONG = Duration.ofMinutes(1);
  private static final ServiceId WEB = new ServiceId("s1");

  private final Stage stage = new Stage(LONG, 100);
  private final EntityCommands commands = stage.commands(LONG);

  @AfterEach
  void close() {
    stage.close();
  }

  private CompletionStage<CommandResult> create(ServiceId id, String name) {
    return commands.service(id, new CreateService(Specs.service(name, 1)), Stage.meta());
  }

  /** A command that was reported as unavailable may still be stored later. */
  @Test
  void whatMayHaveBeenWrittenAllTheSameIsWaitedFor() {
    stage.failWrites("disk full");
    assertThat(create(WEB, "web")).succeedsWithin(LONG).isInstanceOf(Unavailable.class);
    stage.failWrites(null);
    stage.refuseWrites("no space yet");
    assertThat(create(new ServiceId("s2"), "web"))
        .succeedsWithin(LONG)
        .isEqualTo(new Unavailable("no space yet"));

    stage.holdView();
    stage.writeLate("service|s1", new ServiceCreated(Specs.service("web", 1)));
    stage.refuseWrites(null);
    CompletionStage<CommandResult> third = create(new ServiceId("s3"), "web");
    assertThat(third.toCompletableFuture()).isNotDone();
    stage.releaseView();

    assertThat(third).succeedsWithin(LONG).isEqualTo(new Refused(new NameTaken("web")));
  }

  /** A service without a network, port or secret takes no lock, and once skipped all its checks. */
  @Test
  void aCommandThatTakesNoLockIsCheckedToo() {
    assertThat(create(WEB, "web")).succeedsWithin(LONG).isEqualTo(new Done(true));
    ServiceSpec spec =
        Specs.service("web", 1).withContainer(it -> it.withLabel(DeviceLabel.LABEL, "nonsense"));

    assertThat(commands.service(WEB, new UpdateService(spec, 1), Stage.meta()))
        .succeedsWithin(LONG)
        .isInstanceOf(Refused.class);
    assertThat(stage.log()).hasSize(1);
  }

  /** Most services of a stack refer to the same network, which is no conflict. */
  @Test
  void servicesThatShareANetworkDoNotWaitForEachOther() {
    NetworkId net = new NetworkId("n1");
    CreateNetwork network = new CreateNetwork(NetworkSpec.initial().get(1));
    assertThat(commands.network(net, network, Stage.meta())).succeedsWithin(LONG);
    stage.holdView();
    List<CompletionStage<CommandResult>> answers = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      CreateService create = new CreateService(Specs.serviceIn(net.value(), "web" + i));
      answers.add(commands.service(new ServiceId("s" + i), create, Stage.meta()));
    }
    CompletionStage<CommandResult> removal =
        commands.network(net, new RemoveNetwork(), Stage.meta());

    await().until(() -> stage.log().size() == 21);
    stage.releaseView();

    assertThat(answers)
        .allSatisfy(each -> assertThat(each).succeedsWithin(LONG).isEqualTo(new Done(true)));
    assertThat(removal)
        .succeedsWithin(LONG)
        .asInstanceOf(InstanceOfAssertFactories.type(Refused.class))
        .satisfies(refused -> assertThat(refused.why().message()).contains("is in use by service"));
  }

  @Test
  void moreThanTheBoundDoNotWaitForOneThing() {
    stage.holdView();
    List<CompletionStage<CommandResult>> answers =
        IntStream.range(0, 102).mapToObj(i -> create(new ServiceId("s" + i), "web")).toList();

    assertThat(answers.getLast())
        .succeedsWithin(LONG)
        .isEqualTo(
            new Unavailable("the service name web: 100 commands wait for it already; try again"));
    stage.releaseView();
    assertThat(answers.getFirst()).succeedsWithin(LONG).isEqualTo(new Done(true));
    assertThat(answers.get(100)).succeedsWithin(LONG).isEqualTo(new Refused(new NameTaken("web")));
  }
}
