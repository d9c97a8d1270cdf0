package io.skep.multijvm;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The options that the benchmarks of installed daemons share. */
record BenchOptions(List<String> words) {
  /** Reads the options, and makes later daemons start as those of a package do. */
  static BenchOptions apply(String[] arguments) {
    BenchOptions options = new BenchOptions(List.of(arguments));
    System.setProperty(SkepMember.AS_INSTALLED, "true");
    if (options.words.contains("--installed")) {
      Path launcher = Path.of(options.value("--installed", ""));
      if (!Files.isRegularFile(launcher)) {
        refuse("--installed: '" + launcher + "' (expected: a package's skep command)");
      }
      System.setProperty(SkepMember.LAUNCHER, launcher.toAbsolutePath().toString());
    }
    return options;
  }

  /** Returns the {@code skep} command under test. */
  static String launcher() {
    return System.getProperty(SkepMember.LAUNCHER, Path.of("skep").toAbsolutePath().toString());
  }

  String value(String option, String otherwise) {
    int at = words.indexOf(option) + 1;
    return at > 0 && at < words.size() ? words.get(at) : otherwise;
  }

  /** Returns the number of rounds. */
  int times(int otherwise) {
    String times = value("--times", "" + otherwise);
    if (!times.matches("[1-9]\\d?")) {
      refuse("--times: '" + times + "' (expected: 1 to 99)");
    }
    return Integer.parseInt(times);
  }

  /** Returns the sides that the words {@code skep} and {@code docker} select; by default both. */
  List<Member.Kind> kinds() {
    if (words.contains("skep") == words.contains("docker")) {
      return List.of(Member.Kind.SKEP, Member.Kind.DOCKER);
    }
    return List.of(words.contains("skep") ? Member.Kind.SKEP : Member.Kind.DOCKER);
  }

  private static void refuse(String message) {
    System.err.println(message);
    System.exit(2);
  }
}
