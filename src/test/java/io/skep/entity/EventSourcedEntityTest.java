package io.skep.entity;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.skep.entity.EntityMessage.Decided;
import io.skep.entity.EntityMessage.Envelope;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.service.ServiceCommand.CreateService;
import io.skep.entity.service.ServiceCommand.RemoveService;
import io.skep.entity.service.ServiceCommand.UpdateService;
import io.skep.entity.service.ServiceDecider;
import io.skep.entity.service.ServiceEvent;
import io.skep.entity.service.ServiceEvent.ServiceCreated;
import io.skep.entity.service.ServiceEvent.ServiceUpdated;
import io.skep.model.Cause;
import io.skep.model.EntityKind;
import io.skep.model.Meta;
import io.skep.model.ObjectRejection.NotFound;
import io.skep.model.Principal;
import io.skep.model.Recorded;
import io.skep.model.spec.ServiceSpec;
import io.skep.testdata.Life;
import io.skep.testdata.Specs;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.persistence.testkit.javadsl.EventSourcedBehaviorTestKit;
import org.apache.pekko.persistence.testkit.javadsl.EventSourcedBehaviorTestKit.CommandResultWithReply;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** The generic entity decides, stores and answers, and has the same state after a restart. */
final class EventSourcedEntityTest {
  private static final ActorTestKit ACTORS =
      ActorTestKit.create(
          EventSourcedBehaviorTestKit.config()
              .withFallback(ConfigFactory.parseString("pekko.actor.provider = local")));
  private static final ServiceSpec ONE = Specs.service("web", 1);
  private static final ServiceSpec TWO = Specs.service("web", 2);
  private static final Meta META =
      new Meta(Life.START, Principal.user("root", 0), Cause.command("r1", "POST /services"));

  private final EventSourcedBehaviorTestKit<
          EntityMessage<ServiceCommand>, Recorded<ServiceEvent>, Service>
      entity =
          EventSourcedBehaviorTestKit.create(
              ACTORS.system(),
              EventSourcedEntity.create(
                  PersistenceId.ofUniqueId("service|s1"), new ServiceDecider("s1")),
              EventSourcedBehaviorTestKit.enabledSerializationSettings()
                  .withVerifyCommands(false)
                  .withVerifyState(false));

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  @Test
  void whatIsAcceptedIsStoredWithItsCauseAndThenAnswered() {
    var result = tell(7, new CreateService(ONE));

    assertThat(result.event()).isEqualTo(new Recorded<>(META, new ServiceCreated(ONE)));
    assertThat(result.reply()).isEqualTo(new Decided(7, new CommandResult.Done(true)));
    assertThat(result.state().spec()).isEqualTo(ONE);
  }

  @Test
  void whatIsRefusedIsAnsweredAndNothingIsStored() {
    var result = tell(8, new RemoveService());

    assertThat(result.hasNoEvents()).isTrue();
    assertThat(result.reply())
        .isEqualTo(
            new Decided(8, new CommandResult.Refused(new NotFound(EntityKind.SERVICE, "s1"))));
  }

  @Test
  void whatIsSoAlreadyIsAnsweredAndNothingIsStored() {
    tell(1, new CreateService(ONE));
    var result = tell(2, new CreateService(ONE));

    assertThat(result.hasNoEvents()).isTrue();
    assertThat(result.reply()).isEqualTo(new Decided(2, new CommandResult.Done(false)));
  }

  @Test
  void aRestartedEntityIsWhatItWas() {
    tell(1, new CreateService(ONE));
    tell(2, new UpdateService(TWO, 1));
    Service before = entity.getState();

    assertThat(entity.restart().state()).isEqualTo(before);
    assertThat(entity.persistenceTestKit().persistedInStorage("service|s1"))
        .containsExactly(
            new Recorded<>(META, new ServiceCreated(ONE)),
            new Recorded<>(META, new ServiceUpdated(TWO)));
  }

  private CommandResultWithReply<
          EntityMessage<ServiceCommand>, Recorded<ServiceEvent>, Service, Decided>
      tell(long number, ServiceCommand command) {
    return entity.<Decided>runCommand(replyTo -> new Envelope<>(number, command, META, replyTo));
  }
}
