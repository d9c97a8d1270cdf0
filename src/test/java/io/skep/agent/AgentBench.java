package io.skep.agent;

import io.skep.agent.engine.ContainerView;
import io.skep.agent.host.TestDispatcher;
import io.skep.agent.memory.Call;
import io.skep.agent.memory.Call.Operation;
import io.skep.agent.memory.InMemoryEngine;
import io.skep.agent.memory.Program;
import io.skep.protocol.AssignedTask;
import java.nio.file.Path;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** Base of tests with one agent, an engine in memory, a manual clock and a task to run. */
public abstract class AgentBench {
  public final ManualClock clock = new ManualClock();
  public final InMemoryEngine engine =
      new InMemoryEngine(clock).withImage("app", Program.runsUntilStopped());
  public final AssignedTask task = Tasks.of("t1");

  @TempDir public Path folder;

  public static ActorTestKit kit;

  @BeforeAll
  static void startActors() {
    kit = ActorTestKit.create();
  }

  @AfterAll
  static void stopActors() {
    kit.shutdownTestKit();
  }

  public final TestDispatcher dispatcher() {
    return new TestDispatcher(kit, engine, folder, clock);
  }

  public final long heard(Operation operation, AssignedTask of) {
    return engine.calls().stream().filter(new Call(operation, of.name())::equals).count();
  }

  public final ContainerView container(AssignedTask of) {
    return engine.containers().stream()
        .filter(each -> each.name().equals(of.name()))
        .findFirst()
        .orElseThrow();
  }
}
