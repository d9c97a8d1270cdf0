package io.skep.protocol.probe;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * A UDP request that asks a host whether the containers of some tasks still run. It is sent to the
 * VXLAN port, which is open between nodes; VXLAN treats it as an invalid packet.
 *
 * <p>The response has one byte per task, so it is smaller than the request, and reveals nothing to
 * a sender who does not know the task IDs.
 *
 * @param number a random value that the response repeats, so that third parties cannot forge one
 * @param tasks the task IDs, at most {@link #MOST_TASKS}
 */
public record TaskProbe(long number, List<String> tasks) {
  /** The first four bytes of requests and responses: {@code SKEP}. */
  public static final int MAGIC = 0x534b_4550;

  /** The number of task IDs that fit into a datagram without IP fragmentation. */
  public static final int MOST_TASKS = 40;

  public static final int MOST_BYTES = 4096;

  // The message types, in bytes 4 to 7. Bytes 4 to 6 stay 0, because VXLAN has its VNI there.
  private static final int QUESTION = 1;
  private static final int ANSWER = 2;

  private static final int HEAD = 16;

  /** The state of a task's container, as its host reports it. */
  public enum Finding {
    /** The host has never seen the container's process. */
    UNKNOWN,
    RUNS,
    ENDED
  }

  /** The response to the probe with the same nonce: one state per task, in the probe's order. */
  public record Answer(long number, List<Finding> findings) {
    public Answer {
      findings = List.copyOf(findings);
    }

    /** Parses a datagram; empty if it is not a response. */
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

  public TaskProbe {
    tasks = List.copyOf(tasks);
  }

  /** Parses a datagram; empty if it is not a valid request. */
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

  public ByteBuffer question() {
    byte[] ids = String.join("\n", tasks).getBytes(StandardCharsets.US_ASCII);
    return head(QUESTION, ids.length).put(ids).flip();
  }

  /** Returns the response to this probe; the function gives the state for each task ID. */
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
