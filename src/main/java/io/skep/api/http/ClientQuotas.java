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
final class ClientQuotas {
  /** This many connections over a limit get an error response; further ones are just closed. */
  static final int MAX_REFUSED_CONNECTIONS = 256;

  static final int TOO_MANY_REQUESTS = 429;
  private static final long NANOS_PER_SECOND = 1_000_000_000;

  /** The first bytes of each request or stream are free, so large ones cannot block small ones. */
  private static final long UNCOUNTED_BYTES = 64 << 10;

  private static final class Client {
    int connections;
    int streams;
    long memory;
    long windowStartNanos;
    long writes;
  }

  private final Limits limits;
  private final LongSupplier nanoClock;
  private final Map<Principal, Client> clients = new HashMap<>();

  /** Counts, keyed by "is local", so that remote clients cannot lock out this host's users. */
  private final Map<Boolean, Integer> connections = new HashMap<>();

  private long memory;
  private long sweptAt;

  ClientQuotas(Limits limits, LongSupplier nanoClock) {
    this.limits = limits;
    this.nanoClock = nanoClock;
    this.sweptAt = nanoClock.getAsLong();
  }

  /** Counts a connection until the result is closed, even if it is over a limit. */
  synchronized Connection connect(Principal principal, boolean local) {
    Client client = clients.computeIfAbsent(principal, first -> new Client());
    int ofClient = ++client.connections;
    int total = connections.merge(local, 1, Integer::sum);
    return new Connection(
        client,
        local,
        limits
            .check(Limit.CLIENT_CONNECTIONS, "connections of this client", ofClient)
            .or(() -> limits.check(Limit.CONNECTIONS, "connections", total)));
  }

  /** Drops clients that have no connections and no writes in the current one-second window. */
  private void sweep() {
    long now = nanoClock.getAsLong();
    if (now - sweptAt >= NANOS_PER_SECOND) {
      sweptAt = now;
      clients
          .values()
          .removeIf(
              each ->
                  each.connections == 0
                      && (each.writes == 0 || now - each.windowStartNanos >= NANOS_PER_SECOND));
    }
  }

  private static void throwIfExceeded(Optional<Exceeded> exceededLimit) {
    if (exceededLimit.isPresent()) {
      throw new ApiException(TOO_MANY_REQUESTS, exceededLimit.get().message());
    }
  }

  /** The quota of one connection. Its methods throw {@link ApiException} 429 at a limit. */
  final class Connection implements AutoCloseable {

    private final Client client;
    private final boolean local;
    private final Optional<Exceeded> exceededLimit;

    private Connection(Client client, boolean local, Optional<Exceeded> exceededLimit) {

      this.client = client;
      this.local = local;
      this.exceededLimit = exceededLimit;
    }

    Optional<Exceeded> exceededLimit() {
      return exceededLimit;
    }

    void requireAdmitted() {
      throwIfExceeded(exceededLimit);
    }

    void countWrite() {
      long writes;
      synchronized (ClientQuotas.this) {
        long now = nanoClock.getAsLong();
        if (client.writes == 0 || now - client.windowStartNanos >= NANOS_PER_SECOND) {
          client.windowStartNanos = now;
          client.writes = 0;
        }
        writes = ++client.writes;
      }
      throwIfExceeded(
          limits.check(Limit.CLIENT_WRITES, "writes of this client in one second", writes));
    }

    /** Starts counting the memory of a request and its response. */
    Reservation openRequest() {
      return new Reservation(client, 0);
    }

    Reservation openStream() {
      synchronized (ClientQuotas.this) {
        throwIfExceeded(
            limits.check(Limit.CLIENT_STREAMS, "streams of this client", client.streams + 1L));
        client.streams++;
        return new Reservation(client, 1);
      }
    }

    @Override
    public void close() {
      synchronized (ClientQuotas.this) {
        connections.merge(local, -1, Integer::sum);
        client.connections--;
        sweep();
      }
    }
  }

  /** The memory reserved by one request or stream. Closing releases all of it and is idempotent. */
  final class Reservation implements AutoCloseable {
    private final Client client;
    private final int streams;
    private long bytes;
    private boolean closed;

    private Reservation(Client client, int streams) {
      this.client = client;
      this.streams = streams;
    }

    /**
     * Reserves more memory, or throws 429. One client may use half of the total limit. Never throws
     * if no other request uses counted memory, because a single request has its own size limits.
     */
    void reserve(long moreBytes) {
      synchronized (ClientQuotas.this) {
        long added = counted(bytes + moreBytes) - counted(bytes);
        if (added > 0 && memory > counted(bytes)) {
          throwIfExceeded(
              limits.check(
                  Limit.REQUEST_MEMORY,
                  "bytes of requests and responses in progress",
                  memory + added));
          throwIfExceeded(
              limits.check(
                  Limit.REQUEST_MEMORY,
                  "twice the bytes of this client's requests and responses in progress",
                  2 * (client.memory + added)));
        }
        change(moreBytes);
      }
    }

    void release(long releasedBytes) {
      synchronized (ClientQuotas.this) {
        change(-releasedBytes);
      }
    }

    private void change(long delta) {
      if (!closed) {
        long added = counted(bytes + delta) - counted(bytes);
        bytes += delta;
        memory += added;
        client.memory += added;
      }
    }

    private static long counted(long bytes) {
      return Math.max(0, bytes - UNCOUNTED_BYTES);
    }

    @Override
    public void close() {
      synchronized (ClientQuotas.this) {
        change(-bytes);
        client.streams -= closed ? 0 : streams;
        closed = true;
      }
    }
  }
}
