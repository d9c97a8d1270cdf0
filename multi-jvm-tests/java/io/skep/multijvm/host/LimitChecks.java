package io.skep.multijvm.host;

import static io.skep.multijvm.host.Site.VM;
import static io.skep.testbed.Wait.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.util.List;

/** Checks how the virtual machine limits, confines and measures its tasks. */
record LimitChecks(Site site) {
  private static final long MIB = 1 << 20;

  void check() {
    site.say("limits");
    // Holds 16 MiB, starts processes until one is refused, and then wants a whole core.
    site.create(
        "limited",
        VM,
        "--limit-cpu 0.1 --limit-memory 64M --limit-pids 8",
        """
        dd if=/dev/zero of=/dev/shm/held bs=1M count=16
        (while :; do sleep 9999 & done)
        while :; do :; done
        """);
    site.awaitTasks();
    eventually(this::limits);
    site.say("usage samples");
    eventually(this::samples);
    site.docker("service rm limited");
    oomKill();
  }

  /**
   * The engine often misses a kill that ends the container, because systemd removes the control
   * group first. Here it always does, as its shim stands still meanwhile.
   */
  private void oomKill() {
    site.say("OOM kill");
    site.create(
        "greedy",
        VM,
        "--limit-memory 32M --restart-condition none",
        "trap 'exec dd if=/dev/zero of=/dev/null bs=64M' USR1; sleep 9999 & wait");
    site.awaitTasks();
    onVm(
        "greedy",
        """
        shim=$(ps -o ppid= -p $pid)
        kill -STOP $shim
        while [ -d $group ]; do kill -USR1 $pid; sleep 1; done
        kill -CONT $shim
        """);
    eventually(
        () -> assertThat(site.docker("service ps --no-trunc greedy")).contains("exit (137)"));
    assertThat(site.daemon().skep("why", "greedy").orThrow())
        .contains("OOM killer", "out of memory at its limit of 32 MiB");
    site.docker("service rm greedy");
  }

  /** Runs a script in which $pid is the process of a service's task, and $group its cgroup. */
  private String onVm(String service, String script) {
    String pid = site.engine(VM).ok("inspect", "-f", "{{.State.Pid}}", site.container(VM, service));
    String group = "/sys/fs/cgroup$(sed -n 's/^0:://p' /proc/$pid/cgroup)";
    return site.vm().run("pid=" + pid + "; group=" + group + "\n" + script).orThrow();
  }

  private void limits() {
    String script =
        "cat /proc/$pid/attr/current; cd $group; grep . cpu.max cpu.stat memory.max pids.max pids.events";
    assertThat(onVm("limited", script).lines())
        .contains("docker-default (enforce)")
        .contains("cpu.max:10000 100000", "memory.max:" + 64 * MIB, "pids.max:8")
        .anyMatch(line -> line.matches("cpu.stat:nr_throttled [1-9]\\d*"))
        .anyMatch(line -> line.matches("pids.events:max [1-9]\\d*"));
  }

  /** A node that cannot read the control groups, and asks its engine, has fewer samples. */
  private void samples() throws IOException {
    String socket = site.daemon().uri().getPath();
    String url = "http://localhost/skep/v1/services/limited/usage?seconds=60";
    List<String> request = List.of("curl", "-sSf", "--noproxy", "*", "--unix-socket", socket, url);
    JsonNode usage = new ObjectMapper().readTree(Ran.of(request).orThrow());
    assertThat(usage.path("missing")).isEmpty();
    assertThat(usage.at("/series/0/cpu"))
        .as("%s", usage)
        .filteredOn(cores -> cores.asDouble() > 0.05 && cores.asDouble() < 0.15)
        .hasSizeGreaterThanOrEqualTo(3);
    assertThat(usage.at("/series/0/memory"))
        .as("%s", usage)
        .filteredOn(bytes -> bytes.asLong() > 16 * MIB && bytes.asLong() < 32 * MIB)
        .hasSizeGreaterThanOrEqualTo(3);
  }
}
