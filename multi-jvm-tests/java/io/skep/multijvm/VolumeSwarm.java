package io.skep.multijvm;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.Ran;
import io.skep.testbed.csi.TestDriver;
import java.util.Arrays;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;

/** A swarm whose hosts all have the test driver as the plugin {@code store}. */
record VolumeSwarm(TestDriver driver, Swarm swarm) implements AutoCloseable {

  static VolumeSwarm start(TestDriver driver, int managers, int workers) {
    Member.Kind kind =
        Boolean.getBoolean("volumes.cassandra") ? Member.Kind.CASSANDRA : Member.Kind.SKEP;
    VolumeSwarm started = new VolumeSwarm(driver, Swarm.start(kind, managers, workers));
    try {
      started.swarm.each(member -> driver.install(member.host(), "store"));
      for (Member member : started.swarm.members()) {
        started.awaitOutput("node inspect " + member.name(), TestDriver.nodeId(member.name()));
      }
      return started;
    } catch (RuntimeException | Error e) {
      started.close();
      throw e;
    }
  }

  /** Runs a command on a living manager, a follower if there is one. Its words have no spaces. */
  Ran run(String command, String... more) {
    String[] words =
        Stream.concat(Stream.of(command.split(" ")), Stream.of(more)).toArray(String[]::new);
    return words[0].equals("skep")
        ? client().daemon().skep(Arrays.copyOfRange(words, 1, words.length))
        : swarm.docker(client()).run(words);
  }

  private SkepMember client() {
    return (SkepMember)
        swarm.managers().reversed().stream().filter(Member::isAlive).findFirst().orElseThrow();
  }

  String ok(String command, String... more) {
    return run(command, more).orThrow().strip();
  }

  void volume(String name, String options) {
    ok(("volume create -d store --type=mount " + options).strip() + " " + name);
  }

  /** Creates a service that runs a script, and then waits. */
  void service(String name, String options, String script) {
    ok(
        "service create -d --init --restart-delay=1s --hostname={{.Node.Hostname}} --name=%s %s busybox sh -c"
            .formatted(name, options),
        script + "; sleep 9999");
  }

  /** Waits until a service has one running task and no other that should run; returns its host. */
  String awaitHost(String service) {
    String command = "service ps -f desired-state=running " + service + " --format";
    return await("a running task of " + service)
        .until(
            () -> run(command, "{{.Node}} {{.CurrentState}}").out().strip(),
            line -> line.matches("\\S+ Running [^\n]*"))
        .split(" ")[0];
  }

  void awaitOutput(String command, String... parts) {
    soon(
        () -> {
          Ran ran = run(command);
          assertThat(ran.out() + ran.err()).contains(parts);
        });
  }

  static void soon(ThrowingRunnable check) {
    await().ignoreExceptions().untilAsserted(check);
  }

  @Override
  public void close() {
    swarm.close();
    driver.close();
  }
}
