package io.skep.model.socket;

import java.util.Optional;

/** What Docker Compose may attempt on a Skep stack. Skep refuses, and suggests other commands. */
public enum ComposeChange {
  CREATE(
      "To apply its files, run 'skep deploy %1$s'. For a one-off command, use 'docker compose run --no-deps' or 'skep run'"),
  CREATE_VOLUME(
      "Its volume is not on this host. To apply its files, run 'skep deploy %1$s'. For a one-off command, use 'skep run'"),
  JOIN_NETWORK("Its network is not attachable; for a one-off command, use 'skep run'"),
  START("To start it, run 'skep start %1$s', or name a service, as in %1$s_SERVICE"),
  RESTART("To restart it, run 'skep restart %1$s', or name a service, as in %1$s_SERVICE"),
  /** {@code docker compose down} begins with the same request as {@code docker compose stop}. */
  STOP(
      "To stop it, run 'skep stop %1$s', or name a service, as in %1$s_SERVICE. To remove it, run 'docker stack rm %1$s'"),
  KILL("To stop it, run 'skep stop %1$s'. To send a signal to a container, use 'docker kill'"),
  /** Compose 1 does not see tasks, so it would otherwise do nothing and exit with 0. */
  LIST_BY_COMPOSE_1(
      "Compose 1 cannot show it either; use a newer Compose, 'docker stack ps %1$s', 'skep logs %1$s' or 'skep stop %1$s'"),
  REMOVE("To remove it but not its volumes, run 'docker stack rm %1$s'");

  private final String remedy;

  ComposeChange(String remedy) {
    this.remedy = remedy;
  }

  /** Returns the change that {@code POST /containers/ID/OPERATION} makes; empty if none. */
  public static Optional<ComposeChange> ofContainer(String operation) {
    return Optional.ofNullable(
        switch (operation) {
          case "rename", "update" -> CREATE;
          case "start", "unpause" -> START;
          case "restart" -> RESTART;
          case "stop", "pause" -> STOP;
          case "kill" -> KILL;
          default -> null;
        });
  }

  /** Whether the request may have come from {@code docker compose down}. */
  public boolean isPartOfDown() {
    return this == STOP || this == REMOVE || this == LIST_BY_COMPOSE_1;
  }

  public String refusalMessage(String stack) {
    return ("%1$s is a stack, which Compose cannot change. " + remedy).formatted(stack);
  }

  /**
   * Returns the refusal for a host that still has the Compose containers that the stack replaced.
   * {@code engine} is the Docker Engine's own socket, where Compose sees only those containers.
   */
  public String refusalMessage(String stack, String engine) {
    return "%s. To remove only the old containers, run 'docker -H %s compose down' on their host, without --volumes"
        .formatted(refusalMessage(stack), engine);
  }
}
