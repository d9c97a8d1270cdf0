package io.skep.multijvm.stacks;

import io.skep.testbed.DockerCli;
import io.skep.testbed.Lan;
import java.nio.file.Path;

/** A machine of a trial, with an engine and an orchestrator. */
interface Host extends AutoCloseable {

  /** Starts hosts that are in no swarm yet, and use the {@link OutsideNameServer}. */
  interface Starter {
    Host start(String name, Lan lan);
  }

  /** The root directory, as seen from outside. */
  Path root();

  /** The stock client for the engine. */
  DockerCli engine();

  /** The stock client for the swarm's API. */
  DockerCli swarm();

  void restartDaemon();

  void restartEngine();

  /** What the orchestrator has logged. */
  String log();

  @Override
  void close();
}
