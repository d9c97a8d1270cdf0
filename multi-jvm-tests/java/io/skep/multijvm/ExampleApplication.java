package io.skep.multijvm;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.DockerCli;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.assertj.core.api.SoftAssertions;

/**
 * The application of {@code deploy/example/notes} on three hosts, with clients that count losses.
 */
final class ExampleApplication {
  private static final Path EXAMPLE = Path.of("deploy/example/notes").toAbsolutePath();

  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  private final SoftAssertions losses = new SoftAssertions();
  private final Swarm swarm;
  private final Path files;
  private volatile Member client;
  private volatile boolean isOver;

  private ExampleApplication(Swarm swarm, Path files, Member client) {
    this.swarm = swarm;
    this.files = files;
    this.client = client;
  }

  /**
   * Deploys the first release, and returns when its pages answer.
   *
   * @param files an empty directory for a copy of its files
   * @param client the manager that gets the commands, the clients and the database
   */
  static ExampleApplication start(Swarm swarm, Path files, Member client) {
    ExampleApplication notes = new ExampleApplication(swarm, files, client);
    Ran.of(List.of("cp", "-r", EXAMPLE + "/.", files.toString())).orThrow();
    swarm.members().forEach(member -> ExampleStack.prepare(member, Path.of("target/example")));
    swarm.docker(client).ok("node", "update", "--label-add", "disk=db", client.name());
    notes.deploy(1, "first").orThrow();
    await()
        .until(
            () ->
                notes.pages("").stream()
                    .allMatch(page -> client.shell("curl -fs " + page).exit() == 0));
    return notes;
  }

  /** Gives further commands to another manager. */
  void use(Member manager) {
    client = manager;
  }

  DockerCli docker() {
    return swarm.docker(client);
  }

  /** Writes notes while something happens; the database must have all that were acknowledged. */
  void whileWriting(Runnable story) throws InterruptedException {
    Thread writer = Thread.ofVirtual().start(this::write);
    try {
      story.run();
    } finally {
      isOver = true;
      writer.join();
    }
    List<String> rows = sql("select text from notes").lines().toList();
    System.out.printf("== %d rows, %d acknowledged%n", rows.size(), acknowledged.size());
    assertThat(acknowledged).isNotEmpty().isSubsetOf(rows);
  }

  /** Fails if a request was lost in any story {@link #underLoad}. */
  void assertNoLosses() {
    losses.assertAll();
  }

  void underLoad(String name, String path, Runnable story) {
    ExampleLoad load = ExampleLoad.start(client, EXAMPLE.resolve("load.py"), pages(path));
    story.run();
    String said = load.stop();
    System.out.println("== " + name + ": " + said);
    losses.assertThat(said).as(name).startsWith("0 of ");
  }

  private List<String> pages(String path) {
    return List.of(
        page(swarm.members().get(0), 8080) + path,
        page(swarm.members().get(1), 8081) + path,
        page(swarm.members().get(2), 8081) + path);
  }

  private static String page(Member member, int port) {
    return ExampleStack.page(member, port);
  }

  String front() {
    return client.shell("curl -si -m 15 " + page(client, 8081)).out();
  }

  private void write() {
    for (int number = 0; !isOver; number++) {
      if (client
              .shell("sleep 0.3; curl -fs -m 15 -d note%d %s".formatted(number, page(client, 8080)))
              .exit()
          == 0) {
        acknowledged.add("note" + number);
      }
    }
  }

  String sql(String query) {
    return skep(
            "run",
            "notes_migrate",
            "--",
            "sh",
            "-c",
            "PGPASSWORD=$(cat /run/secrets/db-password) psql -h db -U notes -Atc '" + query + "'")
        .orThrow()
        .strip();
  }

  Ran deploy(int release, String message) {
    edit(".env", _ -> "RELEASE=" + release + "\n");
    return skep(
        "deploy",
        "--resolve-image=never",
        "-c",
        files + "/stack.yaml",
        "-c",
        files + "/release.yaml",
        "-m",
        message,
        "notes");
  }

  Ran skep(String... arguments) {
    Ran ran = ((SkepMember) client).daemon().skep(arguments);
    System.out.println(ran);
    return ran;
  }

  void edit(String name, UnaryOperator<String> change) {
    try {
      Path file = files.resolve(name);
      Files.writeString(file, change.apply(Files.exists(file) ? Files.readString(file) : ""));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
