package io.skep.multijvm.host;

import static io.skep.multijvm.host.Site.VM;
import static io.skep.testbed.Wait.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;

/** All checks of Skep on the virtual machine, in their order. */
record Trial(Site site) {

  void run() {
    // On shared cores, the emulated daemon can be silent for longer than three default periods.
    site.docker("swarm update --dispatcher-heartbeat 20s");
    printVersions();
    NetworkChecks networks = new NetworkChecks(site);
    networks.deploy();
    networks.check();
    new LimitChecks(site).check();
    for (String restart : site.profile().restarts()) {
      List<String> tasks = tasks();
      site.say(restart);
      site.vm().run(restart).orThrow();
      networks.check();
      assertThat(tasks()).as("the tasks after " + restart).isEqualTo(tasks);
    }
    checkJournal();

    site.say("reboot");
    List<String> before = tasks();
    site.vm().reboot();
    eventually(() -> assertThat(tasks()).hasSameSizeAs(before).doesNotContainAnyElementsOf(before));
    networks.check();
    for (String task : before) {
      assertThat(site.daemon().skep("why", task).orThrow()).contains("with its engine or host");
    }
    checkJournal();
  }

  private List<String> tasks() {
    return site.docker("node ps -qf desired-state=running " + VM).lines().sorted().toList();
  }

  private void printVersions() {
    String packages = "systemd docker.io apparmor network-manager firewalld nftables iproute2";
    String script = "uname -r; dpkg-query -W " + packages;
    site.say(
        "Linux " + site.vm().run(script).orThrow().strip().replace("\n", ", ").replace('\t', ' '));
  }

  /** Also prints the repairs, which show what the host's programs have removed. */
  private void checkJournal() {
    List<String> journal = site.vm().run("journalctl -b -o cat").orThrow().lines().toList();
    journal.stream().filter(line -> line.contains("repaired network settings")).forEach(site::say);
    assertThat(journal.stream().filter(line -> line.contains("apparmor=\"DENIED\""))).isEmpty();
    assertThat(site.vm().run("systemctl show -P NRestarts skep").orThrow()).isEqualTo("0\n");
  }
}
