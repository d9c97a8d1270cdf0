package io.skep.multijvm.host;

import io.skep.testbed.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code skep try-host}; see {@code CONTRIBUTING.md}. */
@Command(
    name = "skep try-host",
    sortOptions = false,
    description = {
      "Boots Debian 13 under QEMU, installs Skep's package, joins the host to a swarm, and checks networks and limits, through restarts of its network service and a reboot. Needs root.",
      "Exit code 1: a check has failed."
    })
public final class TryHost implements Callable<Integer> {
  private static final Path LOGS = Path.of("target/try-host");

  @Option(
      names = "--profile",
      description = "Only networkd (with resolved), or only networkmanager (with firewalld).")
  private @Nullable Profile profile;

  @Option(
      names = "--package",
      paramLabel = "DEB",
      description = "Installs this package. Default: builds one in target/dist.")
  private @Nullable Path given;

  @Option(
      names = "--keep",
      description = "Leaves the swarm of the first profile running after its checks, until Ctrl-C.")
  private boolean isKept;

  @Option(names = "--no-checks", description = "Only forms the swarm, as for --keep.")
  private boolean isUnchecked;

  @Option(
      names = "--compare",
      description = "Instead, compares virtual IPs and the routing mesh with Docker Swarm's.")
  private boolean isComparison;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Shows this help.")
  boolean help;

  /** Exits with 1 if a check fails, and with 2 if none can begin. */
  public static void main(String[] arguments) {
    System.exit(
        new CommandLine(new TryHost())
            .setCaseInsensitiveEnumValuesAllowed(true)
            .execute(arguments));
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    try {
      checkOptions();
    } catch (IllegalArgumentException e) {
      System.err.println("skep try-host: " + e.getMessage());
      return 2;
    }
    Path deb = given == null ? build() : given;
    Path system = Path.of(System.getenv().getOrDefault("SKEP_DEBIAN_VM", "target/debian-13"));
    runVisibly("deploy/package/try-host-debian.sh", system.toString());
    Files.createDirectories(LOGS);
    boolean hasPassed = true;
    if (isComparison) {
      hasPassed = new Comparison(system, deb, LOGS).run();
    } else {
      for (Profile each : profile == null ? List.of(Profile.values()) : List.of(profile)) {
        hasPassed &= tryOut(each, system, deb);
      }
    }
    System.out.println((hasPassed ? "passed" : "FAILED") + "; the logs are in " + LOGS);
    return hasPassed ? 0 : 1;
  }

  private void checkOptions() {
    if (isComparison && (profile != null || isKept || isUnchecked)) {
      throw new IllegalArgumentException("--compare takes no other option than --package");
    }
    if (given != null && !(Files.isRegularFile(given) && given.toString().endsWith(".deb"))) {
      throw new IllegalArgumentException("--package: " + given + " (expected: a .deb)");
    }
    String who = System.getProperty("user.name") + " on " + System.getProperty("os.arch");
    if (!who.equals("root on amd64")) {
      throw new IllegalArgumentException("user: " + who + " (expected: root on amd64)");
    }
  }

  private static Path build() throws IOException {
    runVisibly("./skep", "package", "deb");
    try (Stream<Path> files = Files.list(Path.of("target/dist"))) {
      return files.filter(file -> file.toString().endsWith(".deb")).findFirst().orElseThrow();
    }
  }

  private static void runVisibly(String... command) {
    Ran.of(Duration.ofMinutes(30), new ProcessBuilder(command).inheritIO()).orThrow();
  }

  private boolean tryOut(Profile each, Path system, Path deb)
      throws IOException, InterruptedException {
    try (Site site = new Site(each.toString(), each, system)) {
      boolean hasPassed = check(site, deb);
      site.saveLogs(LOGS);
      if (isKept) {
        keep(site);
      }
      return hasPassed;
    }
  }

  private boolean check(Site site, Path deb) throws IOException {
    try {
      site.formWith(deb);
      if (!isUnchecked) {
        new Trial(site).run();
      }
      site.say("done");
      return true;
    } catch (ConditionTimeoutException | IllegalStateException | AssertionError e) {
      site.say("FAILED: " + e.getMessage());
      return false;
    }
  }

  /** The hosts clear up behind themselves when this JVM ends. */
  private static void keep(Site site) throws InterruptedException {
    System.out.printf(
        """
        The swarm runs until Ctrl-C. Both nodes have the image "%s", with busybox and socat.
          the swarm:            export DOCKER_HOST=%s SKEP_HOST=%2$s
          the virtual machine:  %s
          a client outside:     %s
          the nodes:            %s (manager) and %s (vm)
        """,
        Probe.IMAGE,
        site.swarm().host(),
        String.join(" ", site.vm().login().command()),
        String.join(" ", site.outside().shell().apply("bash").command()),
        site.address(Site.MANAGER),
        site.address(Site.VM));
    new CountDownLatch(1).await();
  }
}
