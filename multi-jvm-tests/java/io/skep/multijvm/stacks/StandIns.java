package io.skep.multijvm.stacks;

import io.skep.testbed.DockerCli;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Images that stand in for official ones, assembled from packages. */
public final class StandIns {
  private StandIns() {}

  /** Returns the folder with an image's files, and assembles it if the cache lacks it. */
  public static Path assemble(String image) {
    String recipe = image.replaceAll(".*/|:.*", "");
    Ran built =
        Ran.of(
            Images.LIMIT,
            List.of(Stack.FOLDER + "/images/build.sh", recipe, Images.CACHE.toString()));
    if (built.exit() != 0) {
      throw new IllegalArgumentException("cannot assemble " + image + "\n" + built.err().strip());
    }
    return Path.of(built.out().strip());
  }

  /** Gives an engine an image. */
  public static void load(DockerCli engine, String image) {
    load(engine, image, assemble(image));
  }

  /** Gives an engine the files in a folder of {@link #assemble} under a name. */
  public static void load(DockerCli engine, String image, Path folder) {
    List<String> command = new ArrayList<>(List.of("import"));
    try {
      Files.readAllLines(folder.resolve("changes"))
          .forEach(line -> command.add("--change=" + line));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    command.addAll(List.of(folder + "/root.tar", image));
    engine.ok(command.toArray(String[]::new));
  }
}
