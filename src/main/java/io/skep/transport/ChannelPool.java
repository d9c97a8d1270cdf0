package io.skep.transport;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/**
 * A pool of channels (TLS connections with length-prefixed messages) to one manager. Each carries
 * one request at a time and has a thread that reads continuously, so that no request is sent on a
 * channel that the manager has closed. Requests are never retried. Thread-safe.
 */
final class ChannelPool {
  /** A request up to this size fits into an idle socket's buffer, so writing it cannot block. */
  private static final int MAX_INLINE_WRITE_BYTES = 8 << 10;

  private record Call(byte[] request, CompletableFuture<byte[]> response) {}

  private final Channels channels;
  private final InetSocketAddress manager;
  private final ControlSettings settings;
  private final Queue<Call> waiting = new ArrayDeque<>();
  private final Deque<ControlSocket> idle = new ArrayDeque<>();
  private final Map<ControlSocket, Call> busy = new HashMap<>();
  private int openCount; // includes channels that are still connecting
  private boolean retired;

  ChannelPool(Channels channels, InetSocketAddress manager, ControlSettings settings) {
    this.channels = channels;
    this.manager = manager;
    this.settings = settings;
  }

  synchronized CompletableFuture<byte[]> send(byte[] request) {
    if (waiting.size() >= Timeouts.MAX_OPEN_REQUESTS) {
      return CompletableFuture.failedFuture(
          new ConnectException(waiting.size() + " requests wait for " + manager + " already"));
    }
    Call call = new Call(request, new CompletableFuture<>());
    waiting.add(call);
    dispatch();
    return call.response();
  }

  /** Closes each channel as soon as it is idle. */
  synchronized void retire() {
    retired = true;
    dispatch();
  }

  private void dispatch() {
    while (!waiting.isEmpty() && !idle.isEmpty()) {
      ControlSocket socket = idle.pop();
      Call call = waiting.remove();
      busy.put(socket, call);
      if (call.request().length <= MAX_INLINE_WRITE_BYTES) {
        write(socket, call);
      } else {
        Thread.startVirtualThread(() -> write(socket, call));
      }
    }
    while (openCount < Math.min(Timeouts.MAX_CONNECTIONS, busy.size() + waiting.size())) {
      openCount++;
      Thread.startVirtualThread(this::runChannel);
    }
    while (retired && !idle.isEmpty()) {
      idle.pop().close();
    }
  }

  private static void write(ControlSocket socket, Call call) {
    try {
      socket.write(List.of(call.request()));
    } catch (IOException e) {
      fail(call, e);
      socket.close();
    }
  }

  private void runChannel() {
    ControlSocket socket;
    try {
      socket = channels.open(manager, settings.requestTimeout());
    } catch (IOException e) {
      onOpenFailed(e);
      return;
    }
    try {
      // Half the idle timeout, so that this side closes an idle channel before the manager does.
      socket.setReadTimeout(settings.idleTimeout().dividedBy(2));
      int maxBytes =
          Math.clamp(settings.maxBody() + CallCodec.MAX_REQUEST_BYTES, 0, Integer.MAX_VALUE);
      markIdle(socket);
      while (true) {
        awaitResponse(socket);
        onResponse(socket, socket.read(maxBytes));
      }
    } catch (IOException e) {
      onClosed(socket, e);
    }
  }

  private void awaitResponse(ControlSocket socket) throws IOException {
    // Each wait lasts half the idle timeout. An idle channel waits once, a busy one three times.
    for (int timeouts = 0; !socket.awaitMessage(); timeouts++) {
      synchronized (this) {
        if (idle.remove(socket) || timeouts == 2) {
          throw new SocketTimeoutException(
              "no response within " + settings.idleTimeout().toMillis() + " ms");
        }
      }
    }
  }

  private synchronized void onResponse(ControlSocket socket, byte[] response) throws IOException {
    Call call = busy.remove(socket);
    if (call == null) {
      throw new IOException("a response without a request");
    }
    markIdle(socket);
    Thread.startVirtualThread(() -> call.response().complete(response));
  }

  private synchronized void markIdle(ControlSocket socket) {
    idle.push(socket);
    dispatch();
  }

  private synchronized void onOpenFailed(IOException cause) {
    openCount--;
    waiting.forEach(call -> fail(call, cause));
    waiting.clear();
  }

  private synchronized void onClosed(ControlSocket socket, IOException cause) {
    socket.close();
    openCount--;
    idle.remove(socket);
    Call call = busy.remove(socket);
    if (call != null) {
      fail(call, cause);
    }
    dispatch();
  }

  private static void fail(Call call, IOException cause) {
    Thread.startVirtualThread(() -> call.response().completeExceptionally(cause));
  }
}
