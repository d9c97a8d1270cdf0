package io.skep.multijvm.tutorial;

import java.io.IOException;
import io.skep.testbed.Lan;
import java.util.List;

/**
 * {@code skep try-tutorial}: follows the whole tutorial on a {@link Laptop} and three {@link
 * Servers}. This checkout and its package stand in for the reader's clone, unless {@code --clone} is
 * given: the laptop then clones the last commit, and builds all of it.
 */
public final class TryTutorial {
  private TryTutorial() {}

  public static void main(String[] arguments) throws IOException {
    boolean clones = List.of(arguments).equals(List.of("--clone"));
    if (arguments.length > 0 && !clones) {
      throw new IllegalArgumentException(List.of(arguments) + " (expected: nothing, or --clone)");
    }
    try (Lan lan = Lan.start();
        Laptop laptop = new Laptop(lan, lan.address("host3"));
        Servers servers = new Servers(lan, laptop)) {
      laptop.serveImages();
      for (String name : Reader.HOSTS) {
        servers.add(name);
      }
      try {
        Reader reader = new Reader(lan, laptop, clones);
        Reader.tutorial().forEach(reader::follow);
      } catch (AssertionError | RuntimeException e) {
        System.out.println(laptop.run("skep health --services; skep logs -n 20 https"));
        servers.printLogs();
        throw e;
      }
    }
    System.out.println("passed: each command printed what docs/tutorial.md shows");
  }
}
