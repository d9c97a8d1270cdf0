package io.skep.multijvm.stacks;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.skep.testbed.EngineTest;
import io.skep.testbed.Lan;
import io.skep.testbed.Ran;
import io.skep.tiers.Divisible;
import io.skep.tiers.Share;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The stacks of {@code skep compare} move from Docker Swarm to Skep and back, with all rows. */
@EngineTest
@Tag("exhaustive")
@Timeout(value = 45, unit = TimeUnit.MINUTES) // the first run downloads packages
final class MigratedStacksTest {

  /** One Sentinel is no quorum, also in Docker Swarm. */
  private static final String NEEDS_SEVERAL_HOSTS = "redis: usable Sentinels";

  private final Map<String, Set<String>> written = new ConcurrentHashMap<>();

  @Test
  @Divisible(2)
  void onThreeHosts() throws IOException {
    move(Site.HOSTS);
  }

  @Test
  @Divisible(2)
  void onOneHost() throws IOException {
    move(List.of(Site.MANAGER));
  }

  private void move(List<String> hosts) throws IOException {
    assumeTrue(
        Ran.isOnPath("apt-get") && Ran.isOnPath("micromamba"),
        "the images need apt-get and micromamba");
    List<String> names =
        Share.slice(
            List.of(
                System.getProperty("skep.stacks", String.join(",", Stack.names())).split(",", -1)));
    List<Stack> stacks = names.stream().map(Stack::read).toList();
    List<Service> services = stacks.stream().flatMap(stack -> stack.services().stream()).toList();
    Images images = Images.of(services);
    try (MovingSwarm swarm = new MovingSwarm(hosts)) {
      swarm.start();
      for (String role : Site.HOSTS) {
        images.load(role, swarm.engine(hosts.contains(role) ? role : Site.MANAGER));
      }
      for (Stack stack : stacks) {
        deploy(swarm, stack);
      }
      check(swarm, stacks, "deploy");
      Map<String, List<String>> slots = slots(swarm, services);
      String ports = swarm.docker().ok("service", "ls", "--format={{.Name}} {{.Ports}}");

      swarm.plan();
      swarm.move();
      check(swarm, stacks, "moved");
      assertThat(slots(swarm, services)).isEqualTo(slots);
      assertThat(swarm.skep().ok("service", "ls", "--format={{.Name}} {{.Ports}}"))
          .isEqualTo(ports);

      swarm.moveBack();
      try {
        check(swarm, stacks, "returned");
      } catch (RuntimeException e) {
        System.out.println(swarm.describeEngines());
        throw e;
      }
      assertThat(slots(swarm, services)).isEqualTo(slots);
    }
  }

  /** On one host, the constraints that need others give way. */
  private static void deploy(MovingSwarm swarm, Stack stack) throws IOException {
    Path folder = Stack.FOLDER.resolve(stack.name());
    String text = Files.readString(folder.resolve("stack.yaml"));
    if (swarm.others().isEmpty()) {
      text = text.replace("node.role == worker", "node.role == manager");
      if (stack.name().equals("rabbitmq")) {
        // Its port is there once, and Docker Swarm gives it to any slot after a restart.
        text = text.replace("replicas: 3", "replicas: 1");
      }
      if (stack.name().equals("etcd")) {
        text =
            text.replace("max_replicas_per_node: 1", "")
                .replace("  data:\n", "  data: {name: 'etcd_{{.Task.Slot}}'}\n");
      }
    }
    Path file =
        Files.writeString(swarm.machine(swarm.first()).folder().resolve("stack.yaml"), text);
    ProcessBuilder deploy =
        swarm.docker().prepare("stack", "deploy", "--resolve-image=never", "-c", "-", stack.name());
    Ran.of(deploy.directory(folder.toFile()).redirectInput(file.toFile())).orThrow();
  }

  private static Map<String, List<String>> slots(MovingSwarm swarm, List<Service> services) {
    Map<String, List<String>> slots = new TreeMap<>();
    services.stream()
        .filter(
            service ->
                service.definition().path("volumes").toString().matches(".*\"\\w[^/\"]*:/.*"))
        .forEach(service -> slots.put(service.name(), swarm.slots(service.name())));
    return slots;
  }

  /** Asks each check until it is right. Each that writes a row must find those of all steps. */
  private void check(MovingSwarm swarm, List<Stack> stacks, String step) {
    boolean balances = step.equals("moved") || Files.exists(Path.of("/proc/net/ip_vs"));
    Map<String, String> answers = new ConcurrentSkipListMap<>();
    Threads.each(
        stacks,
        stack -> {
          for (Check check : stack.checks()) {
            String name = stack.name() + ": " + check.name();
            if ((balances || !check.balanced())
                && (!swarm.others().isEmpty() || !name.equals(NEEDS_SEVERAL_HOSTS))) {
              answers.put(name + " (" + check.about() + ")", ask(swarm, stack, check, step));
            }
          }
        });
    answers.forEach((name, answer) -> System.out.println(step + ": " + name + ": " + answer));
    assertThat(answers).isNotEmpty();
  }

  private String ask(MovingSwarm swarm, Stack stack, Check check, String step) {
    Service about = stack.service(check.about());
    Set<String> marks = written.computeIfAbsent(about.name() + check.name(), _ -> new TreeSet<>());
    marks.add(step);
    Map<String, String> values = new HashMap<>();
    values.put("STEP", step);
    values.put("WRITTEN", String.join(" ", marks));
    values.put("RELEASE", "1");
    values.put("TASKS", "" + tasks(swarm, about));
    values.put("CLIENT", Lan.OUTSIDE);
    for (String host : Site.HOSTS) {
      values.put(
          host.toUpperCase(Locale.ROOT),
          swarm.address(swarm.names().contains(host) ? host : swarm.first()));
    }
    String script = Answers.filled(check.run(), values);
    String stated = Answers.filled(check.right(), values);
    String right = swarm.others().isEmpty() ? stated.replace(" w1=w1 w2=w2", "") : stated;
    await()
        .untilAsserted(
            () -> {
              if (stack.name().equals("rabbitmq") && !step.equals("moved")) {
                killHungRabbitNodes(swarm, about);
              }
              Stream<Ran> clients =
                  check.from() == null
                      ? Stream.of(swarm.fromOutside(script))
                      : swarm.containers(stack.service(check.from()).name()).stream()
                          .map(it -> swarm.in(it, script));
              assertThat(
                      clients.map(ran -> (ran.out() + ran.err()).strip().replaceAll("\\s+", " ")))
                  .as("%s: %s: %s", step, about.name(), check.name())
                  .isNotEmpty()
                  .containsOnly(right);
            });
    return right;
  }

  /**
   * Kills each RabbitMQ node that hangs in its boot, so that Docker Swarm replaces it. RabbitMQ
   * 3.10.8 on Erlang 25.2 can hang for good if its peers' names resolve late:
   * https://github.com/rabbitmq/rabbitmq-server/issues/6034.
   */
  private static void killHungRabbitNodes(MovingSwarm swarm, Service service) {
    for (String container : swarm.containers(service.name())) {
      String[] hostAndName = container.split(" ", 2);
      String log = swarm.engine(hostAndName[0]).run("logs", hostAndName[1]).out();
      if (log.contains("Faking nodedown/nodeup") && !log.contains("Server startup complete")) {
        System.out.println("RabbitMQ hangs in its boot, and is killed: " + container);
        swarm.engine(hostAndName[0]).run("kill", hostAndName[1]);
      }
    }
  }

  private static int tasks(MovingSwarm swarm, Service service) {
    if (!swarm.others().isEmpty()) {
      return service.tasksAfter(Step.DEPLOY);
    }
    boolean onePerHost =
        service.definition().at("/deploy/mode").asText().equals("global")
            || service.stack().equals("rabbitmq");
    return onePerHost ? 1 : service.definition().at("/deploy/replicas").asInt(1);
  }
}
