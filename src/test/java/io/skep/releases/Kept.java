package io.skep.releases;

import io.skep.testbed.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** What {@code keep.sh} has recorded from the release with this commit. */
public record Kept(String commit) {
  public static final Path ALL = Path.of("src/test/resources/releases");

  /** A request, and the lines that describe the release's answer. */
  record Exchange(String request, List<String> answer) {}

  public static Stream<Kept> all() {
    return Stream.of(ALL.toFile().list())
        .filter(name -> Files.isDirectory(ALL.resolve(name)))
        .sorted()
        .map(Kept::new);
  }

  public Path file(String name) {
    return ALL.resolve(commit).resolve(name);
  }

  List<String> lines(String name) throws IOException {
    return Files.readAllLines(file(name));
  }

  List<Exchange> exchanges(String name) throws IOException {
    List<Exchange> all = new ArrayList<>();
    for (String line : lines(name)) {
      if (line.startsWith(" ")) {
        all.getLast().answer().add(line.strip());
      } else {
        all.add(new Exchange(line, new ArrayList<>()));
      }
    }
    return all;
  }

  /** Unpacks the release's data directory below this one, and returns it. */
  public Path data(Path folder) {
    return unpack(file("data.tar.gz"), folder);
  }

  static Path unpack(Path archive, Path folder) {
    Ran.of(List.of("tar", "-xf", "" + archive, "-C", "" + folder)).orThrow();
    return folder.resolve("data");
  }
}
