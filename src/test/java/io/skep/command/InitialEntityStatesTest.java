package io.skep.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.CommandResult;
import io.skep.entity.CommandResult.Done;
import io.skep.entity.CommandResult.Refused;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.service.ServiceCommand.CreateService;
import io.skep.entity.service.ServiceCommand.RemoveService;
import io.skep.entity.service.ServiceCommand.UpdateService;
import io.skep.entity.service.ServiceEvent.ServiceUpdated;
import io.skep.entity.service.ServiceRejection.NameTaken;
import io.skep.model.ServiceId;
import io.skep.testdata.Specs;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An entity that is in the view starts from there, however many events it has. */
final class InitialEntityStatesTest {
  private static final Duration LONG = Duration.ofMinutes(1);
  private static final ServiceId WEB = new ServiceId("s1");

  private final Stage stage = new Stage(LONG, 100);

  @BeforeEach
  void createTheService() {
    assertThat(tell(new CreateService(Specs.service("web", 1)))).succeedsWithin(LONG);
  }

  @AfterEach
  void close() {
    stage.close();
  }

  @Test
  void aNewLeaderReadsNoEventOfAService() {
    for (int revision = 1; revision <= 20; revision++) {
      assertThat(update(revision)).succeedsWithin(LONG).isEqualTo(new Done(true));
    }
    stage.startAnotherRouter();

    assertThat(update(21)).succeedsWithin(LONG).isEqualTo(new Done(true));
    assertThat(update(22)).succeedsWithin(LONG).isEqualTo(new Done(true));
    assertThat(stage.replayed()).isZero();
  }

  @Test
  void anEntityWaitsForAViewThatLagsBehindItsEvents() {
    stage.holdView();
    stage.writeLate("service|s1", new ServiceUpdated(Specs.service("web", 7)));
    stage.startAnotherRouter();
    CompletableFuture<CommandResult> answer = update(2);
    stage.awaitStartFromView();

    stage.releaseView();

    assertThat(answer).succeedsWithin(LONG).isEqualTo(new Done(true));
    assertThat(stage.view().current().service(WEB).orElseThrow().value().revision()).isEqualTo(3);
  }

  @Test
  void aRemovedServiceStillKnowsThatItWasRemoved() {
    assertThat(tell(new RemoveService())).succeedsWithin(LONG);
    stage.startAnotherRouter();

    assertThat(tell(new CreateService(Specs.service("web", 1))))
        .succeedsWithin(LONG)
        .isEqualTo(new Refused(new NameTaken("web")));
    assertThat(stage.replayed()).isEqualTo(2);
  }

  private CompletableFuture<CommandResult> update(int revision) {
    return tell(new UpdateService(Specs.service("web", revision + 1), revision));
  }

  private CompletableFuture<CommandResult> tell(ServiceCommand command) {
    return stage.commands(LONG).service(WEB, command, Stage.meta()).toCompletableFuture();
  }
}
