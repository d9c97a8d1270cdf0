package io.skep.multijvm.stacks;

import static io.skep.testbed.Wait.await;

import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineHost;
import io.skep.testbed.Lan;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A host whose engine is the orchestrator too. */
record DockerHost(EngineHost machine) implements Host {

  static DockerHost start(String name, Lan lan) {
    EngineHost machine = EngineHost.start(name, lan, "", 0);
    // If the file is a link into /run, its target does not exist on this host.
    String script =
        """
        file=$(realpath -m /etc/resolv.conf)
        case $file in /run/*) install -D /dev/null "$file" ;; esac
        echo nameserver %s >/run/outside.conf
        mount --bind /run/outside.conf "$file"
        """
            .formatted(Lan.OUTSIDE);
    Ran.of(machine.inside(List.of("sh", "-ec", script))).orThrow();
    return new DockerHost(machine);
  }

  @Override
  public Path root() {
    return machine.root();
  }

  @Override
  public DockerCli engine() {
    return machine.docker();
  }

  @Override
  public DockerCli swarm() {
    return engine();
  }

  @Override
  public void restartDaemon() {
    restartEngine();
  }

  @Override
  public void restartEngine() {
    ProcessHandle engine = machine.engineProcess().orElseThrow();
    engine.destroy();
    await("the end of the engine").until(() -> !engine.isAlive());
    machine.startEngine();
  }

  @Override
  public String log() {
    try {
      return Files.readString(machine.folder().resolve("dockerd.log"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    machine.close();
  }
}
