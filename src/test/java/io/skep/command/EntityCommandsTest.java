package io.skep.command;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.CommandResult;
import io.skep.entity.CommandResult.Done;
import io.skep.entity.CommandResult.Refused;
import io.skep.entity.CommandResult.Unavailable;
import io.skep.entity.network.NetworkCommand.CreateNetwork;
import io.skep.entity.node.NodeCommand;
import io.skep.entity.node.NodeState;
import io.skep.entity.node.NodeStatus;
import io.skep.entity.payload.PayloadCommand.CreatePayload;
import io.skep.entity.payload.PayloadCommand.RemovePayload;
import io.skep.entity.refusal.CommandRefused;
import io.skep.entity.service.ServiceCommand.CreateService;
import io.skep.entity.service.ServiceCommand.RemoveService;
import io.skep.entity.service.ServiceCommand.UpdateService;
import io.skep.entity.service.ServiceRejection.NameTaken;
import io.skep.model.ConfigId;
import io.skep.model.EntityKind;
import io.skep.model.NetworkId;
import io.skep.model.NodeId;
import io.skep.model.ObjectRejection.NotFound;
import io.skep.model.ObjectRejection.OutOfSequence;
import io.skep.model.SealedBytes;
import io.skep.model.SecretId;
import io.skep.model.ServiceId;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.PayloadSpec;
import io.skep.testbed.Wait;
import io.skep.testdata.Specs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Each command reaches its entity once, and is answered once the view shows its effect. */
final class EntityCommandsTest {
  private static final Duration LONG = Duration.ofMinutes(1);
  private static final ServiceId WEB = new ServiceId("s1");

  private final Stage stage = new Stage(LONG, 100);
  private final EntityCommands commands = stage.commands(LONG);

  @AfterEach
  void close() {
    stage.close();
  }

  @Test
  void anAnswerComesOnlyAfterTheViewHoldsTheEvent() {
    stage.holdView();
    CompletableFuture<CommandResult> answer = create(WEB, "web").toCompletableFuture();
    await().until(() -> stage.log().size() == 1);
    assertThat(answer).isNotDone();

    stage.releaseView();

    assertThat(answer).succeedsWithin(LONG).isEqualTo(new Done(true));
    assertThat(stage.view().current().service(WEB)).isPresent();
  }

  @Test
  void whoIsPatientHearsOfAnOutcomeThatOthersNoLongerWaitFor() {
    EntityCommands hasty = commands.withTimeout(Duration.ofMillis(50));
    stage.holdView();
    CompletableFuture<CommandResult> patient = create(WEB, "web").toCompletableFuture();
    assertThat(hasty.service(WEB, new RemoveService(), Stage.meta()))
        .succeedsWithin(LONG)
        .isInstanceOf(Unavailable.class);
    assertThat(patient).isNotDone();

    stage.releaseView();

    assertThat(patient).succeedsWithin(LONG).isEqualTo(new Done(true));
  }

  @Test
  void aRefusalIsAnsweredWithItsReason() {
    assertThat(create(WEB, "web")).succeedsWithin(LONG);

    assertThat(commands.service(WEB, new UpdateService(Specs.service("web", 2), 9), Stage.meta()))
        .succeedsWithin(LONG)
        .isEqualTo(new Refused(new OutOfSequence()));
    assertThat(commands.node(new NodeId("n1"), new NodeCommand.RemoveNode(true), Stage.meta()))
        .succeedsWithin(LONG)
        .isEqualTo(new Refused(new NotFound(EntityKind.NODE, "n1")));
  }

  @Test
  void aRepeatedCommandIsDoneWithoutAChange() {
    assertThat(create(WEB, "web")).succeedsWithin(LONG).isEqualTo(new Done(true));
    assertThat(create(WEB, "web")).succeedsWithin(LONG).isEqualTo(new Done(false));
    assertThat(stage.log()).hasSize(1);
  }

  @Test
  void ofManyCreationsOfOneNameExactlyOneWins() {
    for (int round = 0; round < 10; round++) {
      String name = "web" + round;
      List<CommandResult> outcomes = atOnce(each -> create(new ServiceId(name + "-" + each), name));
      assertThat(outcomes).containsOnlyOnce(new Done(true));
      assertThat(outcomes).filteredOn(Refused.class::isInstance).hasSize(7);
      assertThat(outcomes).contains(new Refused(new NameTaken(name)));
    }
    assertThat(stage.log()).hasSize(10);
  }

  @Test
  void ofManyWhoMakeOrRemoveASharedObjectExactlyOneDidIt() {
    PayloadSpec spec = new PayloadSpec("key", Map.of(), null, null);
    NetworkSpec net = NetworkSpec.initial().getFirst();
    SealedBytes payload = new SealedBytes(new byte[] {1});
    List<IntFunction<CompletionStage<CommandResult>>> makers =
        List.of(
            each ->
                commands.secret(
                    new SecretId("s" + each), new CreatePayload(spec, payload), Stage.meta()),
            each ->
                commands.config(
                    new ConfigId("c" + each), new CreatePayload(spec, payload), Stage.meta()),
            each ->
                commands.network(new NetworkId("n" + each), new CreateNetwork(net), Stage.meta()));
    for (IntFunction<CompletionStage<CommandResult>> maker : makers) {
      assertThat(atOnce(maker))
          .containsOnlyOnce(new Done(true))
          .filteredOn(Refused.class::isInstance)
          .hasSize(7);
    }
    String secret = stage.view().current().shared().named(EntityKind.SECRET, "key").orElseThrow();
    assertThat(
            atOnce(
                each -> commands.secret(new SecretId(secret), new RemovePayload(), Stage.meta())))
        .containsOnlyOnce(new Done(true))
        .filteredOn(new Done(false)::equals)
        .hasSize(7);
  }

  private static List<CommandResult> atOnce(IntFunction<CompletionStage<CommandResult>> command) {
    List<CompletionStage<CommandResult>> answers =
        IntStream.range(0, 8).parallel().mapToObj(command).toList();
    return answers.stream().map(each -> Wait.await(each)).toList();
  }

  @Test
  void aNameIsFreeAgainOnceItsServiceIsRemoved() {
    assertThat(create(WEB, "web")).succeedsWithin(LONG);
    assertThat(create(new ServiceId("s2"), "web"))
        .succeedsWithin(LONG)
        .isEqualTo(new Refused(new NameTaken("web")));

    assertThat(commands.service(WEB, new RemoveService(), Stage.meta())).succeedsWithin(LONG);

    assertThat(create(new ServiceId("s2"), "web")).succeedsWithin(LONG).isEqualTo(new Done(true));
  }

  @Test
  void aNameIsFreeAgainIfItsCreationFailed() {
    stage.failWrites("disk full");
    assertThat(create(WEB, "web")).succeedsWithin(LONG).isInstanceOf(Unavailable.class);
    stage.failWrites(null);

    assertThat(create(new ServiceId("s2"), "web")).succeedsWithin(LONG).isEqualTo(new Done(true));
  }

  /** If the lock on a name were released at the timeout, two services could get the same name. */
  @Test
  void aNameStaysTakenThoughItsClientWasAnsweredForLackOfTime() {
    CountDownLatch open = new CountDownLatch(1);
    stage.keepWritesBehind(open);
    EntityCommands impatient = commands.withTimeout(Duration.ofMillis(50));

    assertThat(impatient.service(WEB, new CreateService(Specs.service("web", 1)), Stage.meta()))
        .succeedsWithin(LONG)
        .asInstanceOf(InstanceOfAssertFactories.type(Unavailable.class))
        .satisfies(late -> assertThat(late.reason()).contains("50 ms"));
    CompletionStage<CommandResult> second = create(new ServiceId("s2"), "web");
    open.countDown();

    assertThat(second).succeedsWithin(LONG).isEqualTo(new Refused(new NameTaken("web")));
    assertThat(stage.view().current().serviceNamed("web")).contains(WEB);
  }

  @Test
  void aWriteThatFailsIsAnsweredWithItsReasonAndTheNextCommandWorks() {
    assertThat(create(WEB, "web")).succeedsWithin(LONG);
    stage.failWrites("disk full");

    assertThat(commands.service(WEB, new UpdateService(Specs.service("web", 2), 1), Stage.meta()))
        .succeedsWithin(LONG)
        .isEqualTo(new Unavailable("disk full"));

    stage.failWrites(null);
    assertThat(commands.service(WEB, new UpdateService(Specs.service("web", 2), 1), Stage.meta()))
        .succeedsWithin(LONG)
        .isEqualTo(new Done(true));
    assertThat(stage.view().current().service(WEB).orElseThrow().value().revision()).isEqualTo(2);
  }

  @Test
  void moreCommandsThanTheBoundAreRefusedAtOnce() {
    CountDownLatch open = new CountDownLatch(1);
    stage.keepWritesBehind(open);
    NodeId node = new NodeId("n1");
    List<CompletionStage<CommandResult>> answers = new ArrayList<>();
    for (int i = 0; i < 101; i++) {
      answers.add(commands.node(node, join(), Stage.meta()));
    }

    assertThat(answers.getLast())
        .succeedsWithin(LONG)
        .isEqualTo(new Unavailable("node|n1: 100 commands are under way already"));
    open.countDown();
    assertThat(answers.getFirst()).succeedsWithin(LONG).isEqualTo(new Done(true));
    assertThat(answers.get(99)).succeedsWithin(LONG).isEqualTo(new Done(false));
  }

  /** This includes commands in the mailbox of a router that has stopped. */
  @Test
  void whatIsUnderWayIsAnsweredWhenTheManagerCeasesToLead() {
    CountDownLatch open = new CountDownLatch(1);
    stage.keepWritesBehind(open);
    CompletionStage<CommandResult> answer = create(WEB, "web");

    stage.stopRouter();

    assertThat(answer)
        .succeedsWithin(LONG)
        .isEqualTo(new Unavailable("this manager has ceased to lead"));
    open.countDown();
  }

  @Test
  void aCommandAfterTheManagerHasCeasedToLeadIsAnsweredAtOnce() {
    stage.stopRouter();

    assertThat(create(WEB, "web"))
        .succeedsWithin(LONG)
        .isEqualTo(new Unavailable("this manager has ceased to lead"));
  }

  @Test
  void aRefusalLeavesATraceOnce() {
    CommandRefused refused = new CommandRefused("service", "web", "no");

    assertThat(commands.recordRefusal("r1", refused, Stage.meta())).succeedsWithin(LONG);
    assertThat(commands.recordRefusal("r1", refused, Stage.meta())).succeedsWithin(LONG);

    assertThat(stage.log()).hasSize(1);
    assertThat(stage.log().getFirst().persistenceId()).isEqualTo("refusal|r1");
  }

  private CompletionStage<CommandResult> create(ServiceId id, String name) {
    return commands.service(id, new CreateService(Specs.service(name, 1)), Stage.meta());
  }

  private static NodeCommand join() {
    return new NodeCommand.JoinNode(
        Specs.node("active"), null, new NodeStatus(NodeState.READY, null, null), null);
  }
}
