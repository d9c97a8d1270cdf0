package io.skep.multijvm.tutorial;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.json.PlainJson;
import io.skep.multijvm.tutorial.Traffic.Request;
import io.skep.testbed.Lan;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * {@code skep try-upkeep OLD.deb NEW.deb}: the life of a swarm, from a {@link Laptop}. It is set up
 * with the older package, and then, under requests and writes, gets a host, is upgraded and
 * rebooted, and loses the hosts of its database and of its proxy. Prints what each step has cost.
 */
public final class TryUpkeep {
  /** What the example's file needs for a swarm of Skep 0.4.0. */
  private static final String OLD_FILE =
      """
      sed -e '/x-skep-https/c\\    networks: [default, proxy]' \\
        -e '/replicas: 3/a\\      labels: {traefik.enable: "true", traefik.swarm.lbswarm: "true", traefik.http.routers.notes.rule: "Host(`${DOMAIN}`)", traefik.http.services.notes.loadbalancer.server.port: "8000"}' \\
        -e '$a\\networks: {proxy: {external: true}}' compose.yaml >old.yaml
      """;

  private final Laptop laptop;
  private final Servers servers;
  private final List<String> report = new ArrayList<>();
  private Traffic traffic;
  private int commands;
  private String lost = "";

  private TryUpkeep(Laptop laptop, Servers servers) {
    this.laptop = laptop;
    this.servers = servers;
  }

  public static void main(String[] arguments) throws IOException {
    if (arguments.length != 2) {
      throw new IllegalArgumentException(
          "expected: the packages of the last release and of this one");
    }
    try (Lan lan = Lan.start();
        Laptop laptop = new Laptop(lan, lan.address("host3"));
        Servers servers = new Servers(lan, laptop)) {
      TryUpkeep trial = new TryUpkeep(laptop, servers);
      try {
        laptop.serveImages();
        trial.run(Path.of(arguments[0]).toAbsolutePath(), Path.of(arguments[1]).toAbsolutePath());
      } catch (AssertionError | RuntimeException e) {
        System.out.println(laptop.run("skep health --services; skep ps; skep why notes"));
        servers.printLogs();
        throw e;
      } finally {
        System.out.println(
            "| Step | Commands | Minutes | Pages lost | Longest outage | Writes lost | Longest outage |");
        trial.report.forEach(System.out::println);
      }
    }
    System.out.println("passed");
  }

  private void run(Path old, Path current) throws IOException {
    List<String> addresses = new ArrayList<>();
    for (String name : Reader.HOSTS) {
      addresses.add(servers.add(name));
    }
    String fourth = servers.add("host4");
    laptop.run("echo DOMAIN=" + Laptop.DOMAIN + " >.env\n" + OLD_FILE).orThrow();
    type(
        "skep setup --yes --email you@example.com --package "
            + old
            + " root@"
            + String.join(" root@", addresses));
    type("skep deploy --build --yes -c old.yaml notes");
    await().untilAsserted(() -> laptop.run("curl -fsS -m 5 https://" + Laptop.DOMAIN).orThrow());
    String source = laptop.publish(old);
    try (Traffic started = new Traffic(laptop, addresses)) {
      traffic = started;
      traffic.awaitAnswers("note");
      step(
          "Add a host",
          true,
          () -> type("skep setup --yes " + source + " " + Servers.USER + "@" + fourth));
      step("Upgrade from 0.4.0", true, () -> upgrade(current));
      assertThat(laptop.type("skep upgrade nodes --yes " + laptop.publish(current)))
          .contains("have this package already");
      step("Add the backup", true, this::addBackup);
      step("Reboot all hosts", false, this::reboot);
      requireNotes(Instant.now());
      resumeReboot();
      refuseFilesWithoutContext();
      step("Destroy the database's host, and restore", false, this::loseDatabase);
      step("Replace that host", true, this::replaceManager);
      step("Destroy the proxy's host", false, this::loseProxy);
    }
    assertThat(laptop.orders()).as("the orders of certificates").isOne();
  }

  private String type(String command) {
    commands++;
    return laptop.type(command);
  }

  /** Runs a step under traffic. One that is lossless may not lose any request. */
  private void step(String name, boolean isLossless, Runnable work) {
    Instant start = Instant.now();
    commands = 0;
    work.run();
    Duration took = Duration.between(start, Instant.now());
    traffic.awaitAnswers("page");
    StringBuilder row =
        new StringBuilder("| %s | %d | %.1f |".formatted(name, commands, took.toSeconds() / 60.0));
    long failed = 0;
    for (String kind : List.of("page", "note")) {
      List<Request> requests = traffic.since(start, kind);
      long ofKind = requests.stream().filter(request -> !request.isOk()).count();
      row.append(
          " %d of %d | %d s |"
              .formatted(ofKind, requests.size(), Traffic.outage(requests, start).toSeconds()));
      failed += ofKind;
    }
    report.add(row.toString());
    System.out.println(row);
    assertThat(isLossless ? failed : 0).as("lost requests of the step: " + name).isZero();
  }

  private void upgrade(Path current) {
    Supplier<List<String>> containers =
        () ->
            Reader.HOSTS.stream()
                .map(name -> servers.host(name).run("docker ps -q").orThrow())
                .toList();
    List<String> before = containers.get();
    type("skep upgrade nodes --yes --package " + current);
    assertThat(containers.get()).isEqualTo(before);
    assertThat(laptop.type("skep upgrade nodes --yes --package " + current))
        .contains("have this package already");
    type("skep upgrade finish --yes");
  }

  private void addBackup() {
    await()
        .untilAsserted(
            () ->
                assertThat(laptop.run("skep doctor").out())
                    .contains("No job backs up volume notes_db"));
    String repository = laptop.serveSftp();
    laptop.run("echo BACKUP_REPOSITORY=" + repository + " >>.env").orThrow();
    type("skep deploy --build --yes -c compose.yaml -c backup.yaml notes");
    await().until(() -> laptop.run("skep data volumes notes_db").out().contains(" ago"));
    assertThat(laptop.type("skep doctor || true")).doesNotContain("No job backs up");
  }

  private void reboot() {
    String database = nodeOf("notes_db");
    String boot = "cat /proc/sys/kernel/random/boot_id";
    List<String> all = List.of("host1", "host2", "host3", "host4");
    List<String> boots = all.stream().map(name -> servers.host(name).run(boot).orThrow()).toList();
    type("skep reboot --yes");
    assertThat(all.stream().map(name -> servers.host(name).run(boot).orThrow()))
        .doesNotContainAnyElementsOf(boots);
    assertThat(nodeOf("notes_db")).isEqualTo(database);
    assertThat(laptop.run("skep api GET /nodes").orThrow())
        .doesNotContain("io.skep.reboot", "io.skep.maintenance", "drain");
    laptop.type("skep health --services");
  }

  private void resumeReboot() {
    String interrupted =
        laptop.type(
            """
            skep reboot --yes host4 &
            until skep api GET /nodes | grep -q io.skep.maintenance; do kill -0 $!; done
            kill $!; wait $! || true
            skep doctor || true
            """);
    assertThat(interrupted).contains("Interrupted. Run this", "host4 is under maintenance");
    laptop.type("skep reboot --yes");
    assertThat(laptop.run("skep api GET /nodes").orThrow())
        .doesNotContain("io.skep.reboot", "io.skep.maintenance", "drain");
  }

  private void refuseFilesWithoutContext() {
    assertThat(
            laptop
                .run("echo 'services: {a: {image: busybox}}' | skep deploy --yes -c - other")
                .err())
        .contains("this directory is for the context prod");
  }

  private void loseDatabase() {
    Instant saved = Instant.now();
    laptop.type("skep restart --yes notes_backup");
    await().until(() -> lastBackup().isAfter(saved));
    lost = nodeOf("notes_db");
    Instant destroyed = Instant.now();
    servers.destroy(lost);
    await()
        .until(
            () -> laptop.run("skep why notes_db").out().contains("skep data restore notes_db.1"));
    assertThat(traffic.since(destroyed.plusSeconds(11), "note")).noneMatch(Request::isOk);
    type("skep data restore --yes notes_db");
    traffic.awaitAnswers("note");
    assertThat(nodeOf("notes_db")).isNotEqualTo(lost);
    requireNotes(saved);
    assertThat(laptop.type("skep data volumes; skep why notes"))
        .contains("https://" + Laptop.DOMAIN + "  certificate");
    laptop.type("skep run notes_backup -- volume-backup list");
  }

  /** The fourth host takes the place of a lost manager. */
  private void replaceManager() {
    assertThat(type("skep setup --yes --remove " + lost)).contains("Left out: root@");
    assertThat(
            laptop
                .type("docker --context prod node ls")
                .lines()
                .filter(line -> line.matches(".*(Leader|Reachable).*")))
        .hasSize(3);
  }

  private void loseProxy() {
    servers.destroy(nodeOf("https_proxy"));
    traffic.awaitAnswers("page");
  }

  private Instant lastBackup() throws IOException {
    return Instant.parse(
        PlainJson.MAPPER
            .readTree(laptop.run("skep data volumes --json notes_db").orThrow())
            .at("/volumes/0/lastBackup")
            .asText());
  }

  /** Requires each note that was acknowledged before a time. */
  private void requireNotes(Instant before) {
    List<String> acknowledged =
        traffic.since(Instant.EPOCH, "note").stream()
            .filter(request -> request.isOk() && request.time().isBefore(before))
            .map(Request::name)
            .toList();
    String query = "docker exec notes_db.1 psql -U notes -Atc 'select text from notes'";
    assertThat(onManager(query).lines()).containsAll(acknowledged);
    System.out.println("all " + acknowledged.size() + " acknowledged notes are there");
  }

  /** The context's first host may be gone, and only Skep's client goes on to another. */
  private String nodeOf(String service) {
    String command = "docker service ps -f desired-state=running --format '{{.Node}}' " + service;
    return onManager(command).strip();
  }

  private String onManager(String command) {
    String manager =
        Reader.HOSTS.stream().filter(name -> !name.equals(lost)).findFirst().orElseThrow();
    return servers.host(manager).run(command).orThrow();
  }
}
