package io.skep.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.skep.testbed.DockerCli;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every command that a message names is listed, exists, and has a test if it can do harm. */
@Tag("integration")
final class AdviceTest {
  private static final Path LIST = Path.of("src/test/resources/advice.txt");

  /** Commands that can lose data or split a swarm, wherever they are advised. */
  private static final Pattern DANGEROUS =
      Pattern.compile(
          "^(mv|rm)\\b|swarm leave|--force-new-cluster|(node|volume|stack|service) rm|prune|^skep restore|--accept-loss|volume release");

  private static SortedSet<Advice> inSource = new TreeSet<>();

  private record Entry(Advice advice, String verdict, String test) {
    static Entry of(String line) {
      String[] cells = (line + " | ").split(" *\\| *", -1);
      assertThat(cells.length).as("cells of: %s", line).isGreaterThan(3);
      return new Entry(new Advice(cells[0], cells[1]), cells[2], cells[3]);
    }
  }

  @BeforeAll
  static void readSource() throws IOException {
    inSource = Advice.inSource();
  }

  private static List<Entry> listed() {
    return Sources.read(LIST)
        .lines()
        .filter(line -> !line.isBlank() && !line.startsWith("#"))
        .map(Entry::of)
        .toList();
  }

  private static List<String> commandsOf(String program) {
    List<Advice> mentions =
        listed().stream()
            .filter(entry -> entry.verdict().equals("mention"))
            .map(Entry::advice)
            .toList();
    return inSource.stream()
        .filter(each -> !mentions.contains(each))
        .map(Advice::command)
        .filter(command -> command.startsWith(program + " "))
        .distinct()
        .toList();
  }

  private static List<String> afterProgram(String command) {
    return Stream.of(command.split(" ")).skip(1).toList();
  }

  @Test
  void theListHasExactlyTheCommandsInMessages() {
    List<Advice> listed = listed().stream().map(Entry::advice).toList();
    Stream<String> missing =
        inSource.stream()
            .filter(each -> !listed.contains(each))
            .map(
                each ->
                    "add:    %s | %s | %s"
                        .formatted(
                            each.source(),
                            each.command(),
                            DANGEROUS.matcher(each.command()).find()
                                ? "followed | CLASS#METHOD"
                                : "safe"));
    Stream<String> gone =
        listed.stream()
            .filter(each -> !inSource.contains(each))
            .map(each -> "remove: %s | %s".formatted(each.source(), each.command()));
    String changes = Stream.concat(missing, gone).collect(Collectors.joining("\n"));
    assertThat(changes)
        .withFailMessage("Change %s; its head explains the verdicts.%n%s", LIST, changes)
        .isEmpty();
    assertThat(listed).hasSizeGreaterThan(100).doesNotHaveDuplicates();
  }

  @Test
  void dangerousAdviceNamesATestThatExists() {
    List<Path> tests = Sources.files("src/test/java", "multi-jvm-tests/java");
    for (Entry entry : listed()) {
      assertThat(entry.verdict()).as("%s", entry).isIn("safe", "mention", "followed", "typed");
      if (DANGEROUS.matcher(entry.advice().command()).find() && entry.verdict().equals("safe")) {
        assertThat(entry.test()).as("why this is safe: %s", entry).isNotBlank();
      }
      if (Set.of("followed", "typed").contains(entry.verdict())) {
        String[] name = entry.test().split("#");
        assertThat(name).as("CLASS#METHOD of %s", entry).hasSize(2);
        assertThat(
                tests.stream().filter(file -> file.endsWith(name[0] + ".java")).map(Sources::read))
            .withFailMessage("%s: no such test", entry)
            .anyMatch(text -> text.contains("void " + name[1] + "("));
      }
    }
  }

  @Test
  void skepHasTheCommandsAndOptions() {
    CommandLines lines = new CommandLines();
    assertThat(
            commandsOf("skep").stream()
                .flatMap(command -> lines.fault(afterProgram(command), false).stream()))
        .isEmpty();
  }

  @Test
  void dockerHasTheCommandsAndOptions() {
    assumeTrue(Ran.isOnPath("docker"), "needs Docker's client");
    DockerCli docker = new DockerCli(URI.create("unix:///nonexistent"));
    for (String command : commandsOf("docker")) {
      List<String> words = afterProgram(command);
      List<String> names = words.stream().filter(word -> !word.startsWith("-")).toList();
      if (!names.contains("compose")) { // a plugin, which need not be installed
        Ran help =
            docker.run(Stream.concat(names.stream(), Stream.of("--help")).toArray(String[]::new));
        assertThat(help.out()).as(command).contains("docker " + String.join(" ", names));
        words.stream()
            .filter(word -> word.startsWith("-"))
            .forEach(option -> assertThat(help.out()).as(command).contains(option + " "));
      }
    }
  }

  @Test
  void commandsAreFoundWithoutTheirArguments() {
    assertThat(
            Advice.commands(
                "run 'skep access aprove %s', then docker node rm --force %s. Or skep why web --json",
                Commands.all()))
        .containsExactly("skep access aprove", "docker node rm --force", "skep why --json");
  }
}
