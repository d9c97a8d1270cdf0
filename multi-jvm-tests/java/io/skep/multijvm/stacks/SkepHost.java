package io.skep.multijvm.stacks;

import io.skep.testbed.DockerCli;
import io.skep.testbed.Lan;
import io.skep.testbed.SkepDaemon;
import java.nio.file.Path;

/** A host with the daemon of these sources beside its engine. */
record SkepHost(DockerHost plain, SkepDaemon daemon) implements Host {

  static SkepHost start(String name, Lan lan) {
    DockerHost plain = DockerHost.start(name, lan);
    return new SkepHost(plain, SkepDaemon.start(plain.machine()));
  }

  @Override
  public Path root() {
    return plain.root();
  }

  @Override
  public DockerCli engine() {
    return plain.engine();
  }

  @Override
  public DockerCli swarm() {
    return daemon.docker();
  }

  @Override
  public void restartDaemon() {
    daemon.stop();
    daemon.restart();
  }

  @Override
  public void restartEngine() {
    plain.restartEngine();
  }

  @Override
  public String log() {
    return daemon.log();
  }

  @Override
  public void close() {
    daemon.kill9();
    plain.close();
  }
}
