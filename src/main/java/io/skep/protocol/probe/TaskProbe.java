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
 * a sender who does not know the task IDs. It repeats the random {@code nonce}, so that third
 * parties cannot forge one. {@code tasks} has at most {@link #MAX_TASKS} IDs.
 */
public record TaskProbe(long nonce, List<String> tasks) {
  /** The first four bytes of requests and responses: {@code SKEP}. */
  public static final int MAGIC = 0x534b_4550;

  /** The number of task IDs that fit into a datagram without IP fragmentation. */
  public static final int MAX_TASKS = 40;

  public static final int MAX_DATAGRAM_BYTES = 4096;

  // The message types, in bytes 4 to 7. Bytes 4 to 6 stay 0, because VXLAN has its VNI there.
  private static final int REQUEST = 1;
  private static final int RESPONSE = 2;
  private static final int HEADER_BYTES = 16;

  public enum Liveness {
    /** The host has never seen the container's process. */
    UNKNOWN,
    RUNNING,
    ENDED
  }

  /** The response to the probe with the same nonce: one state per task, in the probe's order. */
  public record Response(long nonce, List<Liveness> states) {
    public Response {
      states = List.copyOf(states);
    }

    public static Optional<Response> read(ByteBuffer datagram) {
      if (!readHeader(datagram, RESPONSE)) {
        return Optional.empty();
      }
      long nonce = datagram.getLong();
      List<Liveness> states = new ArrayList<>();
      while (datagram.hasRemaining()) {
        states.add(
            switch (datagram.get()) {
              case 1 -> Liveness.RUNNING;
              case 2 -> Liveness.ENDED;
              default -> Liveness.UNKNOWN;
            });
      }
      return Optional.of(new Response(nonce, states));
    }
  }

  public TaskProbe {
    tasks = List.copyOf(tasks);
  }

  public static Optional<TaskProbe> read(ByteBuffer datagram) {
    if (!readHeader(datagram, REQUEST)) {
      return Optional.empty();
    }
    long nonce = datagram.getLong();
    List<String> tasks = StandardCharsets.US_ASCII.decode(datagram).toString().lines().toList();
    return tasks.size() > MAX_TASKS ? Optional.empty() : Optional.of(new TaskProbe(nonce, tasks));
  }

  private static boolean readHeader(ByteBuffer datagram, int type) {
    return datagram.remaining() >= HEADER_BYTES
        && datagram.getInt() == MAGIC
        && datagram.getInt() == type;
  }

  public ByteBuffer encodeRequest() {
    byte[] ids = String.join("\n", tasks).getBytes(StandardCharsets.US_ASCII);
    return allocateWithHeader(REQUEST, ids.length).put(ids).flip();
  }

  public ByteBuffer encodeResponse(Function<String, Liveness> stateOfTask) {
    ByteBuffer datagram = allocateWithHeader(RESPONSE, tasks.size());
    for (String task : tasks) {
      datagram.put(
          switch (stateOfTask.apply(task)) {
            case UNKNOWN -> (byte) 0;
            case RUNNING -> (byte) 1;
            case ENDED -> (byte) 2;
          });
    }
    return datagram.flip();
  }

  private ByteBuffer allocateWithHeader(int type, int bodyBytes) {
    return ByteBuffer.allocate(HEADER_BYTES + bodyBytes).putInt(MAGIC).putInt(type).putLong(nonce);
  }
}
