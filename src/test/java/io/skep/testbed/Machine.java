package io.skep.testbed;

import java.nio.file.Path;
import java.util.List;

/** A simulated host with a Docker Engine, with or without systemd. */
public interface Machine {
  /** Returns the host name. */
  String name();

  /** Returns the host's root directory, as seen from outside. */
  Path root();

  /** Returns a directory of the tests that is deleted with the host. */
  Path folder();

  /** Returns the stock client, connected to the host's engine. */
  DockerCli docker();

  /** Prepares a command that runs on the host. */
  ProcessBuilder inside(List<String> command);

  /** Whether the host has no power. */
  boolean isOff();
}
