package io.skep.bench;

import io.skep.transport.ControlClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;

/** {@link SimulatedNodes} in a process of their own, which answers each line with a number. */
final class WorkerProcess implements AutoCloseable {
  private static final List<String> OPTIONS =
      List.of(
          "--enable-native-access=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow",
          "-XX:+UseCompactObjectHeaders",
          "-XX:+UseParallelGC",
          "-XX:+ExitOnOutOfMemoryError",
          "-Xmx1500m",
          "-Xss512k");

  private final Process process;
  private final PrintStream requests;

  /**
   * Starts a process without workers.
   *
   * @param after the number that precedes that of its first worker
   * @param channels false to speak only HTTP, which spares an earlier release a second handshake
   */
  WorkerProcess(Path dir, int after, boolean channels) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(System.getProperty("java.home") + "/bin/java");
    builder.command().addAll(OPTIONS);
    builder.command().addAll(List.of("-cp", System.getProperty("java.class.path")));
    builder
        .command()
        .addAll(List.of(WorkerProcess.class.getName(), "" + dir, "" + after, "" + channels));
    this.process = builder.redirectError(dir.resolve("workers" + after + ".log").toFile()).start();
    this.requests = new PrintStream(process.getOutputStream(), true, StandardCharsets.UTF_8);
  }

  /** Serves the process that started it, until that ends. */
  public static void main(String[] args) throws IOException {
    PrintStream answers = System.out;
    System.setOut(System.err);
    SimulatedNodes nodes =
        new SimulatedNodes(
            Path.of(args[0]),
            Integer.parseInt(args[1]),
            Boolean.parseBoolean(args[2])
                ? UnaryOperator.identity()
                : ControlClient::withoutChannels);
    try {
      new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
          .lines()
          .forEach(line -> answers.println(answer(nodes, line.split(" ", -1))));
    } catch (RuntimeException e) {
      System.err.println(e);
    }
    Runtime.getRuntime().halt(0);
  }

  private static long answer(SimulatedNodes nodes, String[] words) {
    return switch (words[0]) {
      case "grow" -> {
        nodes.growTo(Integer.parseInt(words[1]), words[2], words[3]);
        yield nodes.size();
      }
      case "lose" -> {
        nodes.lose(Integer.parseInt(words[1]));
        yield nodes.size();
      }
      case "size" -> nodes.size();
      case "running" -> nodes.running();
      case "stopped" -> nodes.stopped();
      case "entries" -> nodes.entries();
      case "lost" -> nodes.lostSessions();
      case "term" -> nodes.term();
      default -> throw new IllegalArgumentException("request: " + words[0]);
    };
  }

  synchronized long ask(String request) {
    requests.println(request);
    try {
      String answer = process.inputReader(StandardCharsets.UTF_8).readLine();
      if (answer == null) {
        throw new IOException("the workers' process has ended; see its log");
      }
      return Long.parseLong(answer);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  ProcessHandle process() {
    return process.toHandle();
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
