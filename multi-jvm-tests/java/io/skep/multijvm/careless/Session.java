package io.skep.multijvm.careless;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A connection to the PostgreSQL in a container: {@code psql} under {@code docker exec}. */
final class Session implements AutoCloseable {
  private static final int ANSWER_TIMEOUT_SECONDS = 20;
  private static final String END = "the connection has ended";
  private static final String CLIENT =
      "until pg_isready -q; do sleep 0.2; done; exec psql -U postgres -qAt -v ON_ERROR_STOP=1";

  private final Process psql;
  private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();
  private volatile long database;

  /** Starts to connect; see {@link #isReady}. */
  Session(Container container) {
    try {
      psql =
          container
              .host()
              .docker(Socket.ENGINE)
              .prepare("exec", "-i", container.id(), "sh", "-c", CLIENT)
              .redirectError(Redirect.DISCARD)
              .start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Thread.ofPlatform().daemon().start(this::readAnswers);
    send(
        "create table if not exists orders (id int primary key);"
            + " select system_identifier from pg_control_system();");
  }

  private void readAnswers() {
    try (BufferedReader lines = psql.inputReader(UTF_8)) {
      database = Long.parseLong(lines.readLine());
      lines.lines().forEach(answers::add);
    } catch (IOException | UncheckedIOException | NumberFormatException e) {
      close(); // the container has ended
    }
    answers.add(END);
  }

  boolean isReady() {
    return database != 0 && isOpen();
  }

  boolean isOpen() {
    return psql.isAlive();
  }

  /** Returns the system identifier of the database. */
  long database() {
    return database;
  }

  /** Returns once the row is committed; throws if that is not known. */
  void insert(int row) {
    if (!ask("insert into orders values (" + row + ") returning id;").equals("" + row)) {
      throw failure("row " + row + " is not acknowledged");
    }
  }

  Set<Integer> rows() {
    String answer = ask("select 'rows', string_agg(id::text, '|') from orders;");
    if (!answer.startsWith("rows|")) {
      throw failure(answer);
    }
    return Stream.of(answer.split("\\|")).skip(1).map(Integer::valueOf).collect(Collectors.toSet());
  }

  private synchronized String ask(String statement) {
    send(statement);
    try {
      String answer = answers.poll(ANSWER_TIMEOUT_SECONDS, TimeUnit.SECONDS);
      return answer == null ? "no answer" : answer;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw failure("interrupted");
    }
  }

  private void send(String statement) {
    try {
      psql.getOutputStream().write((statement + "\n").getBytes(UTF_8));
      psql.getOutputStream().flush();
    } catch (IOException e) {
      throw failure(END);
    }
  }

  private UncheckedIOException failure(String message) {
    close();
    return new UncheckedIOException(new IOException(message));
  }

  @Override
  public void close() {
    psql.destroyForcibly();
  }
}
