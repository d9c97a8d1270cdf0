package io.skep.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.agent.engine.EngineException;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.protocol.AssignedTask;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** A task whose node could not apply its network settings stayed Starting, and did not say why. */
final class WaitingTaskTest extends AgentBench {
  private static final ActorTestKit KIT = ActorTestKit.create();
  private static final String WHY = TaskStatus.AWAITS_NETWORKS + "nft fails";

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  @Override
  ActorTestKit kit() {
    return KIT;
  }

  /** Networks that are ready only after this many tries. */
  private static ContainerNetworks readyAfter(int tries) {
    AtomicInteger left = new AtomicInteger(tries);
    ContainerNetworks none = ContainerNetworks.none("");
    return (ContainerNetworks)
        Proxy.newProxyInstance(
            ContainerNetworks.class.getClassLoader(),
            new Class<?>[] {ContainerNetworks.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("settle") && left.getAndDecrement() > 0) {
                throw EngineException.unavailable(WHY);
              }
              return method.invoke(none, arguments);
            });
  }

  @Test
  void itSaysWhyAndLosesTheErrorWhenItRuns() {
    AssignedTask web =
        Tasks.of(
            "t2",
            "{\"ContainerSpec\":{\"Image\":\"app\"}}",
            List.of(new PortConfig(null, "udp", 53, 53, "ingress")));
    try (TestDispatcher dispatcher =
        new TestDispatcher(KIT, engine, readyAfter(3), folder, clock, TestDispatcher.QUICK)
            .open(web)) {
      assertThat(dispatcher.until(web, TaskState.RUNNING).err()).isNull();
      assertThat(dispatcher.errors(web)).containsExactly(TaskState.STARTING + ": " + WHY);
    }
  }
}
