package io.skep.e2e;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.SkepDaemon;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A container that was stopped by its engine, host or user has not ended by itself. Its task must
 * be replaced even with restart condition on-failure, although most programs exit with code 0 when
 * they are asked to stop.
 */
@EngineTest
@Tag("exhaustive")
final class EngineRestartTest {
  private static final String POLITE = "trap 'exit 0' TERM; while :; do sleep 1000 & wait $!; done";

  private static EngineHost machine;
  private static SkepDaemon daemon;

  /** The event that stops the containers. */
  enum Event {
    ENGINE_RESTARTS {
      @Override
      void happen() {
        machine.stopEngine();
        machine.startEngine();
      }
    },
    ENGINE_CRASHES {
      @Override
      void happen() {
        machine.killEngine();
        machine.startEngine();
      }
    },
    REBOOT_DAEMON_FIRST {
      @Override
      void happen() {
        daemon.stop();
        machine.stopEngine();
        machine.startEngine();
        daemon.restart();
      }
    },
    REBOOT_ENGINE_FIRST {
      @Override
      void happen() {
        machine.stopEngine();
        daemon.stop();
        machine.startEngine();
        daemon.restart();
      }
    },
    STOPPED_BY_HAND {
      @Override
      void happen() {
        List<String> stop = new ArrayList<>(List.of("stop"));
        stop.addAll(containers());
        machine.docker().ok(stop.toArray(String[]::new));
      }
    };

    abstract void happen();
  }

  /** Uses a host of its own, as a killed engine can leave a container that cannot be removed. */
  @BeforeAll
  static void start() {
    machine = EngineHost.start("restarts");
    daemon = SkepDaemon.start(machine);
    DockerCli docker = daemon.docker();
    docker.ok("swarm", "init", "--advertise-addr", "127.0.0.1");
    create("web", "--replicas", "2", "--restart-condition", "on-failure");
    create("agent", "--mode", "global", "--restart-condition", "on-failure");
    // If they counted as restarts, any but the last event would use up the only attempt.
    create("once", "--restart-max-attempts", "1", "--restart-condition", "on-failure");
    create("job", "--mode", "replicated-job", "--detach");
  }

  @AfterAll
  static void stop() {
    daemon.kill9();
    machine.close();
  }

  private static void create(String name, String... options) {
    List<String> command = new ArrayList<>(List.of("service", "create", "--quiet", "--name", name));
    command.addAll(List.of("--no-resolve-image", "--restart-delay", "100ms"));
    command.addAll(List.of(options));
    command.addAll(List.of("alpine:latest", "sh", "-c", POLITE));
    daemon.docker().ok(command.toArray(String[]::new));
  }

  private static List<String> containers() {
    return machine.docker().lines("ps", "-q", "--filter", "label=com.docker.swarm.service.id");
  }

  @ParameterizedTest
  @EnumSource
  void everythingRunsAgain(Event event) {
    allRun();
    List<String> before = containers();
    event.happen();
    allRun();
    assertThat(containers()).hasSize(before.size()).doesNotContainAnyElementsOf(before);
  }

  private static void allRun() {
    await()
        .ignoreExceptions()
        .untilAsserted(
            () -> {
              assertThat(
                      daemon.docker().lines("service", "ls", "--format", "{{.Name}} {{.Replicas}}"))
                  .containsExactlyInAnyOrder(
                      "web 2/2", "agent 1/1", "once 1/1", "job 1/1 (0/1 completed)");
              assertThat(containers()).hasSize(5);
            });
  }
}
