package io.skep.multijvm.tutorial;

import io.skep.testbed.Lan;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;

/**
 * {@code skep try-tutorial}: follows the whole tutorial on a {@link Laptop} and three {@link
 * Servers}. This checkout and its package stand in for the reader's clone, unless {@code --clone}
 * is given: the laptop then clones the last commit, and builds all of it. With {@code --keep},
 * nothing is followed, and the machines stay for you to use until Ctrl-C.
 */
public final class TryTutorial {
  private TryTutorial() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    String option = String.join(" ", arguments);
    if (!option.matches("|--clone|--keep|--emulated")) {
      throw new IllegalArgumentException(
          option + " (expected: nothing, --clone, --keep or --emulated)");
    }
    try (Lan lan = Lan.start();
        Laptop laptop = new Laptop(lan, lan.address("host3"));
        Servers servers = new Servers(lan, laptop)) {
      laptop.serveImages();
      if (option.equals("--emulated")) {
        EmulatedSetup.run(lan, laptop);
        System.out.println("passed");
        return;
      }
      for (String name : Reader.HOSTS) {
        servers.add(name);
      }
      if (option.equals("--keep")) {
        keep(lan, laptop, servers);
      }
      try {
        Reader reader = new Reader(lan, laptop, option.equals("--clone"));
        Reader.tutorial().forEach(reader::follow);
      } catch (AssertionError | RuntimeException e) {
        System.out.println(laptop.run("skep health --services; skep logs -n 20 https"));
        servers.printLogs();
        throw e;
      }
    }
    System.out.println("passed: each command printed what docs/tutorial.md shows");
  }

  private static void keep(Lan lan, Laptop laptop, Servers servers)
      throws IOException, InterruptedException {
    servers.add("host4");
    System.out.println("a shell on the laptop: " + laptop.saveShell());
    System.out.println("BACKUP_REPOSITORY=" + laptop.serveSftp());
    Stream.of("host1", "host2", "host3", "host4")
        .forEach(name -> System.out.println(name + ": " + lan.address(name)));
    new CountDownLatch(1).await();
  }
}
