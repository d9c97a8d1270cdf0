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
 * Enforces the limits on what the clients of one server use: connections, streams, writes per
 * second and memory. A client is a user of a unix socket, or an address. A request over a limit is
 * refused, never queued. Thread-safe.
 */
final class Allowances {
  /** This many connections over a limit get an error response; further ones are just closed. */
  static final int TOLD = 256;

  static final int TOO_MANY = 429;
  private static final long SECOND = 1_000_000_000;

  /** Uncounted memory per request or stream, so that large ones cannot block small ones. */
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

  /** Counts, keyed by "is local", so that remote clients cannot lock out this host's users. */
  private final Map<Boolean, Integer> connections = new HashMap<>();

  private long memory;
  private long sweptAt;

  Allowances(Limits limits, LongSupplier nanos) {
    this.limits = limits;
    this.nanos = nanos;
    this.sweptAt = nanos.getAsLong();
  }

  /** Counts a connection until the result is closed, even if it is over a limit. */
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

  /** Drops clients that have no connections and no writes in the current one-second window. */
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

  /** The quota of one connection. Its methods throw {@link ApiException} 429 at a limit. */
  final class Connection implements AutoCloseable {

    private final Client client;
    private final boolean local;
    private final Optional<Exceeded> excess;

    private Connection(Client client, boolean local, Optional<Exceeded> excess) {

      this.client = client;
      this.local = local;
      this.excess = excess;
    }

    /** The limit that this connection exceeds, if any. */
    Optional<Exceeded> excess() {
      return excess;
    }

    void requireAdmitted() {
      require(excess);
    }

    /** Counts a mutating request against the client's writes per second. */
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

    /** Starts counting the memory of a request and its response. */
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

  /** The memory reserved by one request or stream. Closing releases all of it and is idempotent. */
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
     * Reserves more memory. One client may use half of the total limit. If no other request uses
     * counted memory, the reservation always succeeds, because the size limits have already allowed
     * it.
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
