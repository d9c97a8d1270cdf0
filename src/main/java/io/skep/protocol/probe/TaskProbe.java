package io.skep.protocol.probe;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * A datagram that asks a host whether the containers of some tasks still run. It goes to the UDP
 * port of overlay networks, which is open between nodes, and which takes it for an invalid packet.
 *
 * <p>The answer has one byte for each task, so it is smaller than the question, and tells nothing
 * to a sender who does not know the tasks.
 *
 * @param number chosen at random and repeated in the answer, so that a stranger cannot forge one
 * @param tasks their ids, at most {@link #MOST_TASKS}
 */
public record TaskProbe(long number, List<String> tasks) {
  /** The first four bytes of questions and answers: {@code SKEP}. */
  public static final int MAGIC = 0x534b_4550;

  /** So many ids fit into a datagram that needs no fragments. */
  public static final int MOST_TASKS = 40;

  /** No datagram is longer, in bytes. */
  public static final int MOST_BYTES = 4096;

  // The next four bytes. The first three stay 0, as VXLAN has the network's identifier there.
  private static final int QUESTION = 1;
  private static final int ANSWER = 2;

  private static final int HEAD = 16;

  /** What a host says of a task. */
  public enum Finding {
    /** The host has never seen its container's process. */
    UNKNOWN,
    RUNS,
    ENDED
  }

  /** The findings for the tasks of the probe with this number, in their order. */
  public record Answer(long number, List<Finding> findings) {
    /** Copies the list. */
    public Answer {
      findings = List.copyOf(findings);
    }

    /** Reads a datagram; empty if it is no answer. */
    public static Optional<Answer> read(ByteBuffer datagram) {
      if (!begins(datagram, ANSWER)) {
        return Optional.empty();
      }
      long number = datagram.getLong();
      List<Finding> findings = new ArrayList<>();
      while (datagram.hasRemaining()) {
        findings.add(
            switch (datagram.get()) {
              case 1 -> Finding.RUNS;
              case 2 -> Finding.ENDED;
              default -> Finding.UNKNOWN;
            });
      }
      return Optional.of(new Answer(number, findings));
    }
  }

  /** Copies the list. */
  public TaskProbe {
    tasks = List.copyOf(tasks);
  }

  /** Reads a datagram; empty if it is no question. */
  public static Optional<TaskProbe> read(ByteBuffer datagram) {
    if (!begins(datagram, QUESTION)) {
      return Optional.empty();
    }
    long number = datagram.getLong();
    List<String> tasks = StandardCharsets.US_ASCII.decode(datagram).toString().lines().toList();
    return tasks.size() > MOST_TASKS ? Optional.empty() : Optional.of(new TaskProbe(number, tasks));
  }

  private static boolean begins(ByteBuffer datagram, int kind) {
    return datagram.remaining() >= HEAD && datagram.getInt() == MAGIC && datagram.getInt() == kind;
  }

  /** Returns the datagram of the question. */
  public ByteBuffer question() {
    byte[] ids = String.join("\n", tasks).getBytes(StandardCharsets.US_ASCII);
    return head(QUESTION, ids.length).put(ids).flip();
  }

  /** Returns the datagram of the answer. */
  public ByteBuffer answer(Function<String, Finding> findings) {
    ByteBuffer datagram = head(ANSWER, tasks.size());
    for (String task : tasks) {
      datagram.put(
          switch (findings.apply(task)) {
            case UNKNOWN -> (byte) 0;
            case RUNS -> (byte) 1;
            case ENDED -> (byte) 2;
          });
    }
    return datagram.flip();
  }

  private ByteBuffer head(int kind, int more) {
    return ByteBuffer.allocate(HEAD + more).putInt(MAGIC).putInt(kind).putLong(number);
  }
}
