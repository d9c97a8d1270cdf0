package io.skep.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.CommandResult;
import io.skep.entity.service.ServiceCommand;
import io.skep.model.Rejection;
import io.skep.model.ServiceId;
import io.skep.testdata.Specs;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/** A write that the journal refuses for good fails alone. */
final class RefusedWriteTest {
  private static final Duration LONG = Duration.ofMinutes(1);

  private static final class TooLarge extends RuntimeException implements Rejection {
    private static final long serialVersionUID = 1;

    @Override
    public Code code() {
      return Code.INVALID_ARGUMENT;
    }

    @Override
    public String message() {
      return "too large";
    }
  }

  @Test
  void itsClientIsToldWhyAndLaterCommandsToTheEntityAreCarriedOut() {
    try (Stage stage = new Stage(LONG, 100)) {
      EntityCommands commands = stage.commands(LONG);
      ServiceId id = new ServiceId("s1");
      assertThat(
              commands.service(
                  id, new ServiceCommand.CreateService(Specs.service("web", 1)), Stage.meta()))
          .succeedsWithin(LONG);
      CountDownLatch gate = new CountDownLatch(1);
      TooLarge why = new TooLarge();
      stage.keepWritesBehind(gate);
      stage.failNextWrite(why);

      var large =
          commands.service(
              id, new ServiceCommand.UpdateService(Specs.service("web", 2), 1), Stage.meta());
      var next =
          commands.service(
              id, new ServiceCommand.UpdateService(Specs.service("web", 3), 1), Stage.meta());
      gate.countDown();

      assertThat(large).succeedsWithin(LONG).isEqualTo(new CommandResult.Refused(why));
      assertThat(next).succeedsWithin(LONG).isEqualTo(new CommandResult.Done(true));
    }
  }
}
