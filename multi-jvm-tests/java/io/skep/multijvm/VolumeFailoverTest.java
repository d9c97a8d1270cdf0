package io.skep.multijvm;

import static io.skep.multijvm.VolumeSwarm.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineTest;
import io.skep.testbed.Ran;
import io.skep.testbed.csi.Fault;
import io.skep.testbed.csi.Rpc;
import io.skep.testbed.csi.TestDriver;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** PostgreSQL on a cluster volume keeps every committed row while it is moved between hosts. */
@EngineTest
@Tag("exhaustive")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class VolumeFailoverTest {
  private final Set<String> committed = ConcurrentHashMap.newKeySet();
  private volatile boolean isOver;
  private VolumeSwarm swarm;
  private TestDriver driver;

  @Test
  void throughADrainADeadNodeAPartitionAndTheDeathOfLeaders() throws InterruptedException {
    driver = TestDriver.start();
    try (VolumeSwarm started = VolumeSwarm.start(driver, 3, 2)) {
      swarm = started;
      swarm
          .swarm()
          .workers()
          .forEach(each -> ExampleStack.prepare(each, Path.of("target/example")));
      swarm.volume("rows", "--label=io.skep.volume.detach-after=10s");
      // This image does not start as root, so it cannot take a new volume over by itself.
      soon(() -> Ran.of(List.of("chown", "999:999", driver.folder("rows").toString())).orThrow());
      swarm.ok("secret create password deploy/example/notes/db-password");
      swarm.ok(
          "service create -d --name=db --no-resolve-image --constraint=node.role==worker"
              + " -e POSTGRES_USER=notes -e POSTGRES_DB=notes --stop-signal=INT --secret=password"
              + " -e POSTGRES_PASSWORD_FILE=/run/secrets/password"
              + " --mount=type=cluster,src=rows,dst=/var/lib/postgresql/data postgres:15");
      soon(() -> sql(host(), "create table if not exists numbers (n int primary key)").orThrow());
      List<Thread> writers =
          swarm.swarm().workers().stream()
              .map(each -> Thread.ofVirtual().start(() -> write(each)))
              .toList();
      try {
        move("a drain", this::drain);
        move("a dead node", Member::powerOff);
        move("a node that is cut off and goes on writing", this::cutOff);
        move("the leader's death while it detaches", from -> killLeaderAt(Rpc.DETACH, from));
        move("the leader's death while it attaches", from -> killLeaderAt(Rpc.ATTACH, from));
      } finally {
        isOver = true;
        for (Thread writer : writers) {
          writer.join();
        }
      }
      List<String> rows = sql(host(), "select n from numbers").orThrow().lines().toList();
      System.out.printf("== %d rows, %d committed%n", rows.size(), committed.size());
      assertThat(committed).isSubsetOf(rows);
      assertThat(driver.violations()).isEmpty();
    }
  }

  private Member host() {
    return swarm.swarm().member(swarm.awaitHost("db"));
  }

  /** Breaks something, waits for rows on the other worker, and mends it. */
  private void move(String name, Consumer<Member> fault) {
    Member from = host();
    awaitRows();
    long began = System.nanoTime();
    fault.accept(from);
    soon(() -> assertThat(host()).isNotEqualTo(from));
    awaitRows();
    System.out.printf(
        Locale.ROOT, "== %s: writes again after %.0f s%n", name, (System.nanoTime() - began) / 1e9);
    swarm.swarm().heal();
    swarm.ok("node update --availability=active " + from.name());
    soon(() -> assertThat(driver.mountedOn("rows")).containsExactly(host().name()));
    driver.declareAlive(from.name());
    swarm.awaitOutput("node inspect -f {{.Status.State}} " + from.name(), "ready");
    assertThat(driver.attachedTo("rows")).containsExactly(host().name());
  }

  private void awaitRows() {
    int before = committed.size();
    soon(() -> assertThat(committed).hasSizeGreaterThan(before + 3));
  }

  private void drain(Member from) {
    swarm.ok("node update --availability=drain " + from.name());
  }

  private void cutOff(Member from) {
    driver.declareDead(from.name());
    swarm.swarm().lan().isolate(from.name());
  }

  private void killLeaderAt(Rpc step, Member from) {
    Fault hangs = driver.when(step).hang();
    drain(from);
    soon(() -> assertThat(hangs.hits()).isPositive());
    swarm.swarm().leader().kill();
    swarm.swarm().leader();
    hangs.release();
  }

  /** Writes to whatever database runs on a host, so that a second one would not go unnoticed. */
  private void write(Member on) {
    int step = swarm.swarm().workers().size();
    for (int n = swarm.swarm().workers().indexOf(on); !isOver; n += step) {
      try {
        if (sql(on, "select pg_sleep(0.2); insert into numbers values (" + n + ")").exit() == 0) {
          committed.add(String.valueOf(n));
          continue;
        }
      } catch (AssertionError | RuntimeException e) {
        System.out.println("no database on " + on.name() + ": " + e.getMessage());
      }
      LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
    }
  }

  private static Ran sql(Member on, String query) {
    DockerCli engine = on.host().docker();
    String container = engine.run("ps", "-qf", "name=^db.1").out().strip();
    return engine.run(
        "exec",
        "-e",
        "PGPASSWORD=not-a-real-password",
        container,
        "psql",
        "-h",
        "127.0.0.1",
        "-U",
        "notes",
        "-Atc",
        query);
  }
}
