package io.skep.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs Jazzer on one target. That takes a JVM of its own, as Jazzer's agent rewrites the classes.
 *
 * @param folder gets the log and the findings, and keeps the corpus for the next run
 */
record JazzerRun(String target, Path folder) {
  private static final Pattern EXECUTED = Pattern.compile("number_of_executed_units: (\\d+)");
  private static final Pattern FINDING = Pattern.compile("Test unit written to (.+)");

  /** These rewrite classes of the JDK, which takes seconds, to watch what no target does. */
  private static final String UNUSED_HOOKS =
      Stream.of("ClojureLangHooks", "Deserialization", "RegexRoadblocks", "UnsafeSanitizer")
          .map(name -> "com.code_intelligence.jazzer.sanitizers." + name)
          .collect(Collectors.joining(File.pathSeparator));

  /**
   * How a run has ended.
   *
   * @param finding the file with the input that broke a law, or took too long
   */
  record Result(boolean passed, long inputs, Optional<String> finding) {}

  Path log() {
    return folder.resolve("jazzer.log");
  }

  /** Runs until a law is broken, or as long as these options of libFuzzer say. */
  Result run(String... options) throws Exception {
    List<String> command = command();
    command.addAll(List.of(options));
    command.add(Files.createDirectories(folder.resolve("corpus")).toString());
    command.add(writeSeedsAndWords().toString());
    if (!Inputs.kept(target).isEmpty()) {
      command.add(Inputs.KEPT.resolve(target).toString());
    }
    Process jazzer =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(log().toFile())
            .start();
    try {
      boolean passed = jazzer.waitFor() == 0;
      String log = Files.readString(log(), ISO_8859_1);
      return new Result(
          passed, first(EXECUTED, log).map(Long::valueOf).orElse(0L), first(FINDING, log));
    } finally {
      jazzer.destroyForcibly();
    }
  }

  private static Optional<String> first(Pattern pattern, String log) {
    return pattern.matcher(log).results().findFirst().map(found -> found.group(1));
  }

  private List<String> command() {
    return new ArrayList<>(
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow",
            "-XX:+EnableDynamicAgentLoading",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:-OmitStackTraceInFastThrow",
            "-Xmx512m",
            "-Xss512k", // as in the daemon
            "-D" + JazzerEntry.TARGET + "=" + target,
            "-cp",
            System.getProperty("java.class.path"),
            "com.code_intelligence.jazzer.Jazzer",
            "--target_class=" + JazzerEntry.class.getName(),
            "--instrumentation_includes=io.skep.**",
            "--custom_hook_includes=io.skep.**",
            "--disabled_hooks=" + UNUSED_HOOKS,
            "--reproducer_path=" + folder,
            "-artifact_prefix=" + folder + "/",
            "-dict=" + folder.resolve("words"),
            "-max_len=4096",
            "-timeout=30",
            "-print_final_stats=1"));
  }

  private Path writeSeedsAndWords() throws Exception {
    FuzzTarget parser = Targets.named(target);
    Files.write(
        folder.resolve("words"),
        Stream.of(parser.words(), Mutator.COMMON_WORDS, List.of("<<30*", "<<9999*", ">>"))
            .flatMap(List::stream)
            .map(word -> '"' + Inputs.escaped(word.getBytes(ISO_8859_1)) + '"')
            .toList());
    Path seeds = Files.createDirectories(folder.resolve("seeds"));
    int count = 0;
    for (byte[] seed : parser.seeds()) {
      Files.write(seeds.resolve("seed-" + ++count), seed);
    }
    return seeds;
  }
}
