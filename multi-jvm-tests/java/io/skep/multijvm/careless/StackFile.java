package io.skep.multijvm.careless;

import java.nio.file.Path;

/**
 * The file of the stack, which has one service.
 *
 * @param format {@code stack} or {@code compose}
 * @param policy the value of {@code io.skep.data.move}, or {@code none}
 * @param order the update order
 * @param named false if the data are in the anonymous volume that the image declares
 */
record StackFile(String format, String policy, String order, boolean named, String team) {
  static final String STACK = "shop";
  static final String SERVICE = "shop_db";
  static final String OWNER = "a";
  static final String POLICY_LABEL = "io.skep.data.move";

  /** The only duration that is short enough to expire within a step. */
  static final String SHORT_POLICY = "2s";

  /** The variable that tells, also after an undo or a restore, how the file was read. */
  static final String READ_AS = "READ_AS";

  /** The hosts share one page cache, which survives their power cuts, so fsync only costs time. */
  static final String COMMAND = "postgres -c fsync=off -c shared_buffers=8MB -c jit=off";

  static StackFile plain(boolean named, String team) {
    return new StackFile("compose", "none", "stop-first", named, team);
  }

  /** Writes the file to a host. Each release replaces the task. */
  Path write(Host host, int release) {
    String text =
        """
      x-skep-format: %1$s
      services:
        db:
          image: %2$s
          command: %11$s
          environment: {POSTGRES_PASSWORD: secret, %3$s: %1$s, RELEASE: "%4$d"}
          labels: {team: %5$s}
          stop_signal: SIGINT
          %6$s
          %7$s
          deploy:
            labels: {team: %5$s%8$s}
            restart_policy: {condition: any, delay: 200ms}
            update_config: {order: %9$s, monitor: 200ms}
      networks:
        default: {labels: {team: %5$s}}
      %10$s
      """
            .formatted(
                format,
                Swarm.IMAGE,
                READ_AS,
                release,
                team,
                named ? "volumes: [\"data:/var/lib/postgresql/data\"]" : "",
                order.equals("start-first") ? "healthcheck: {test: pg_isready, interval: 1s}" : "",
                policy.equals("none") ? "" : ", " + POLICY_LABEL + ": " + policy,
                order,
                named ? "volumes: {data: {}}" : "",
                COMMAND);
    return host.write(STACK + "/compose.yaml", text);
  }
}
