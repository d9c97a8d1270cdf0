package io.skep.raft.group;

import io.skep.raft.MembershipException;
import io.skep.raft.MembershipException.Reason;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.ratis.util.NetUtils;

/**
 * Checks that a new manager is reachable at its advertised address. The group makes only one
 * membership change at a time, so it must not wait for a manager that can never join.
 */
final class ReachabilityCheck {
  private static final int CONNECT_TIMEOUT_MILLIS = 5_000;

  private ReachabilityCheck() {}

  /**
   * Opens a TCP connection to {@code host:port} and closes it again. The result completes within
   * six seconds, and fails with {@link MembershipException} if the connection cannot be made.
   */
  static CompletionStage<Void> probe(String address) {
    var connected = new CompletableFuture<Void>();
    Thread.ofVirtual()
        .name("skep-reachability-check")
        .start(
            () -> {
              try (var socket = new Socket()) {
                socket.connect(resolve(address), CONNECT_TIMEOUT_MILLIS);
                connected.complete(null);
              } catch (IOException | RuntimeException e) {
                connected.completeExceptionally(
                    new MembershipException(
                        Reason.NOT_REACHED,
                        "could not connect to prospective new cluster member using its advertised"
                            + " address: "
                            + address
                            + ": "
                            + e.getMessage()));
              }
            });
    return connected;
  }

  private static InetSocketAddress resolve(String address) {
    return NetUtils.createSocketAddr(address);
  }
}
