package io.skep.multijvm;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.regex.Pattern;

/**
 * What ten minutes do to a swarm whose cores are saturated: four threads spin on each core, and one
 * client writes as fast as it can.
 *
 * @param elections how many leaders began meanwhile
 * @param replaced how many tasks were replaced
 * @param conditions how often the conditions of a node changed
 */
record Saturation(int elections, int replaced, int conditions, long writes) {
  private static final Duration SPAN = Duration.ofMinutes(10);
  private static final int THREADS_A_CORE = 4;
  private static final int REPLICAS = 5;
  private static final Pattern LEADS = Pattern.compile("leads the swarm in term|became leader at");

  static Saturation measure(Swarm swarm) throws IOException {
    Api api = swarm.api(swarm.leader());
    api.post("/services/create", Objects.service("steady", "bench", REPLICAS)).ok();
    StackRollout.awaitRunning(api, REPLICAS, "");
    int before = leaders(swarm);
    long end = System.nanoTime() + SPAN.toNanos();
    for (int i = 0; i < THREADS_A_CORE * Runtime.getRuntime().availableProcessors(); i++) {
      Thread.ofPlatform().daemon().start(() -> spin(end));
    }
    long writes = 0;
    for (int i = 0; System.nanoTime() < end; i++) {
      writes += write(api, "POST", "/services/create", Objects.service("b" + i, "bench", 0) + "");
      writes += write(api, "DELETE", "/services/b" + i, "");
    }
    int replaced = api.list("/tasks", "service", "steady").size() - REPLICAS;
    api.send("DELETE", "/services/steady", "").ok();
    String events = api.send("GET", "/skep/v1/events?type=node-conditions-changed", "").text();
    int conditions = (int) events.lines().filter(line -> line.startsWith("data: ")).count();
    return new Saturation(leaders(swarm) - before, replaced, conditions, writes);
  }

  private static void spin(long end) {
    while (System.nanoTime() < end) {
      Thread.onSpinWait();
    }
  }

  /** Returns 1 if the write was accepted. */
  private static int write(Api api, String method, String path, String body) {
    try {
      return api.send(method, path, body).status() / 100 == 2 ? 1 : 0;
    } catch (IOException late) {
      return 0;
    }
  }

  private static int leaders(Swarm swarm) throws IOException {
    int count = 0;
    for (Member member : swarm.managers()) {
      String log =
          member instanceof SkepMember skep
              ? skep.daemon().log()
              : Files.readString(member.host().folder().resolve("dockerd.log"));
      count += (int) LEADS.matcher(log).results().count();
    }
    return count;
  }

  @Override
  public String toString() {
    return "%d elections, %d tasks replaced, %d conditions, %,d writes"
        .formatted(elections, replaced, conditions, writes);
  }
}
