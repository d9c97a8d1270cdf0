package io.skep.api.http;

import io.skep.model.Principal;
import io.skep.model.limit.Exceeded;
import io.skep.model.limit.Limit;
import io.skep.model.limit.Limits;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Counts what the clients of one server use: connections, streams, writes and memory. A client is a
 * user of a unix socket, or an address. Nothing waits for room; it is refused. Thread-safe.
 */
final class Allowances {
  /** How many connections beyond a limit are told why they are refused; further ones are closed. */
  static final int TOLD = 256;

  static final int TOO_MANY = 429;
  private static final long SECOND = 1_000_000_000;

  /** The memory that a request or stream may always use, so that large ones lock nobody out. */
  private static final long FREE = 64 << 10;

  private static final class Client {
    int connections;
    int streams;
    long memory;
    long writesSince;
    long writes;
  }

  private final Limits limits;
  private final LongSupplier nanos;
  private final Map<Principal, Client> clients = new HashMap<>();

  /** By whether they are local, so that other hosts cannot lock out the users of this one. */
  private final Map<Boolean, Integer> connections = new HashMap<>();

  private long memory;
  private long sweptAt;

  /** Creates it with a monotonic clock in nanoseconds. */
  Allowances(Limits limits, LongSupplier nanos) {
    this.limits = limits;
    this.nanos = nanos;
    this.sweptAt = nanos.getAsLong();
  }

  /** Counts a connection until the result is closed, even one that is above a limit. */
  synchronized Connection connect(Principal principal, boolean local) {
    Client client = clients.computeIfAbsent(principal, first -> new Client());
    int own = ++client.connections;
    int all = connections.merge(local, 1, Integer::sum);
    return new Connection(
        client,
        local,
        limits
            .check(Limit.CLIENT_CONNECTIONS, "connections of this client", own)
            .or(() -> limits.check(Limit.CONNECTIONS, "connections", all)));
  }

  /** Forgets clients without connections, but not while their writes of this second count. */
  private void sweep() {
    long now = nanos.getAsLong();
    if (now - sweptAt >= SECOND) {
      sweptAt = now;
      clients
          .values()
          .removeIf(
              each ->
                  each.connections == 0 && (each.writes == 0 || now - each.writesSince >= SECOND));
    }
  }

  private static void require(Optional<Exceeded> excess) {
    if (excess.isPresent()) {
      throw new ApiException(TOO_MANY, excess.get().message());
    }
  }

  /** What one connection may use. Its methods throw {@link ApiException} 429 at a limit. */
  final class Connection implements AutoCloseable {

    private final Client client;
    private final boolean local;
    private final Optional<Exceeded> excess;

    private Connection(Client client, boolean local, Optional<Exceeded> excess) {

      this.client = client;
      this.local = local;
      this.excess = excess;
    }

    /** The limit that this connection is above, if any. */
    Optional<Exceeded> excess() {
      return excess;
    }

    void requireAdmitted() {
      require(excess);
    }

    /** Counts a request that may change something. */
    void write() {
      long writes;
      synchronized (Allowances.this) {
        long now = nanos.getAsLong();
        if (client.writes == 0 || now - client.writesSince >= SECOND) {
          client.writesSince = now;
          client.writes = 0;
        }
        writes = ++client.writes;
      }
      require(limits.check(Limit.CLIENT_WRITES, "writes of this client in one second", writes));
    }

    /** Begins to count the memory of a request and its response. */
    Use request() {
      return new Use(client, 0);
    }

    /** Counts a stream and its memory. */
    Use stream() {
      synchronized (Allowances.this) {
        require(limits.check(Limit.CLIENT_STREAMS, "streams of this client", client.streams + 1L));
        client.streams++;
        return new Use(client, 1);
      }
    }

    @Override
    public void close() {
      synchronized (Allowances.this) {
        connections.merge(local, -1, Integer::sum);
        client.connections--;
        sweep();
      }
    }
  }

  /** The memory of one request or stream. Closing it gives everything back, once. */
  final class Use implements AutoCloseable {
    private final Client client;
    private final int streams;
    private long bytes;
    private boolean closed;

    private Use(Client client, int streams) {
      this.client = client;
      this.streams = streams;
    }

    /**
     * Takes more memory. One client gets half of what there is. A request that is alone gets all
     * that it needs, as the other limits have allowed it.
     *
     * @throws ApiException 429 if there is not enough
     */
    void take(long more) {
      synchronized (Allowances.this) {
        long added = counted(bytes + more) - counted(bytes);
        if (added > 0 && memory > counted(bytes)) {
          require(
              limits.check(
                  Limit.REQUEST_MEMORY,
                  "bytes of requests and responses in progress",
                  memory + added));
          require(
              limits.check(
                  Limit.REQUEST_MEMORY,
                  "twice the bytes of this client's requests and responses in progress",
                  2 * (client.memory + added)));
        }
        change(more);
      }
    }

    /** Gives back memory that was taken. */
    void give(long less) {
      synchronized (Allowances.this) {
        change(-less);
      }
    }

    private void change(long by) {
      if (!closed) {
        long added = counted(bytes + by) - counted(bytes);
        bytes += by;
        memory += added;
        client.memory += added;
      }
    }

    private static long counted(long bytes) {
      return Math.max(0, bytes - FREE);
    }

    @Override
    public void close() {
      synchronized (Allowances.this) {
        change(-bytes);
        client.streams -= closed ? 0 : streams;
        closed = true;
      }
    }
  }
}
