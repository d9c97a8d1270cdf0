package io.skep.multijvm;

import static io.skep.testbed.Wait.await;

import io.skep.testbed.DockerCli;
import io.skep.testbed.Wait;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Clients that open pages all the time, on a host that stays up, until it is closed. */
final class ExampleLoad {
  private static final String NAME = "load";
  private static final String NONE_FAILED = "0 of ";

  private final DockerCli engine;
  private final Process client;

  private ExampleLoad(DockerCli engine, Process client) {
    this.engine = engine;
    this.client = client;
  }

  /** Starts the clients, and returns when they run. */
  static ExampleLoad start(Member on, Path script, List<String> pages) {
    DockerCli engine = on.host().docker();
    List<String> command =
        new ArrayList<>(List.of("run", "--rm", "-i", "--name", NAME, "--network", "host"));
    command.addAll(List.of("notes:1", "python3", "-"));
    command.addAll(pages);
    try {
      File input = script.toFile();
      Process client =
          engine
              .prepare(command.toArray(String[]::new))
              .redirectInput(input)
              .redirectErrorStream(true)
              .start();
      await("the clients")
          .until(() -> !engine.ok("ps", "-q", "--filter", "name=" + NAME).isEmpty());
      return new ExampleLoad(engine, client);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Ends the clients; returns how many requests there were, and which of them failed. */
  String stop() {
    engine.ok("kill", "--signal", "INT", NAME);
    try {
      String said = new String(client.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      client.waitFor(Wait.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      return said.strip();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  /** Ends the clients, none of whose requests may have failed. */
  String stopWithoutFailure() {
    String said = stop();
    if (!said.startsWith(NONE_FAILED)) {
      throw new AssertionError(said);
    }
    return said;
  }
}
