package io.skep.e2e;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.EngineHost;
import io.skep.testbed.Ran;
import io.skep.testbed.SkepDaemon;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A service whose task on one host uses a mounted socket, by this machine's docker command. */
record SocketClient(EngineHost host, String service) {
  static final String MOUNT = "--mount type=bind,src=/var/run/docker.sock,dst=/var/run/docker.sock";

  /** Creates the service, without waiting for it; the options are separated by spaces. */
  static SocketClient create(SkepDaemon manager, EngineHost host, String name, String options) {
    StringBuilder line = new StringBuilder("service create -d --no-resolve-image --name " + name);
    line.append(" --stop-signal KILL --restart-delay 0s --constraint node.hostname==")
        .append(host.name());
    line.append(" ").append(programs());
    manager.docker().ok((line + " " + options + " busybox /bin/sleep 10000").split(" +"));
    return new SocketClient(host, name);
  }

  /** The options that give a container this machine's programs. */
  static String programs() {
    return Stream.of("/usr", "/lib", "/lib64")
        .filter(folder -> Files.exists(Path.of(folder)))
        .map(folder -> "--mount type=bind,ro,src=%s,dst=%s".formatted(folder, folder))
        .collect(Collectors.joining(" "));
  }

  /** Waits for the running container, and returns its name, which is the task's. */
  String task() {
    return await("a task of " + service)
        .until(
            () ->
                host.docker()
                    .lines("ps", "--format", "{{.Names}}", "-f", "name=^" + service + "[.]"),
            names -> names.size() == 1)
        .getFirst();
  }

  Ran run(String script) {
    return host.docker().run("exec", task(), "/bin/sh", "-c", script);
  }

  /** Repeats a script until it prints this text, as output or as an error. */
  void soonSays(String script, String text) {
    await().untilAsserted(() -> assertThat(run("exec 2>&1; " + script).out()).contains(text));
  }
}
