package io.skep.transport;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Tries the managers in turn until one succeeds. Only the leader can renew certificates. Any
 * manager can return the certificate policy, but each such request starts with a different manager,
 * because one that was removed from the swarm would not know of newer changes.
 */
public final class ManagerRenewalClient implements RenewalClient {
  private final ControlClient client;
  private final Supplier<List<InetSocketAddress>> managers;
  private final AtomicInteger turn = new AtomicInteger();

  /**
   * Creates a client.
   *
   * @param client authenticates as this node
   * @param managers returns the control addresses of the known managers, the leader's first
   */
  public ManagerRenewalClient(ControlClient client, Supplier<List<InetSocketAddress>> managers) {
    this.client = client;
    this.managers = managers;
  }

  @Override
  public CompletionStage<RenewalResponse> renew(RenewalRequest ask) {
    return first(0, manager -> client.post(manager, JoinRoutes.RENEW, ask, RenewalResponse.class));
  }

  @Override
  public CompletionStage<CertificatePolicy> policy(long known) {
    String path = JoinRoutes.POLICY + "?" + JoinRoutes.KNOWN + "=" + known;
    return first(
        turn.getAndIncrement(), manager -> client.get(manager, path, CertificatePolicy.class));
  }

  private <T> CompletionStage<T> first(
      int from, Function<InetSocketAddress, CompletionStage<T>> ask) {
    List<InetSocketAddress> known = managers.get();
    if (known.isEmpty()) {
      return CompletableFuture.failedFuture(
          new ControlException(503, "no manager of the swarm is known"));
    }
    return attempt(known, Math.floorMod(from, known.size()), known.size(), ask);
  }

  private <T> CompletionStage<T> attempt(
      List<InetSocketAddress> known,
      int index,
      int left,
      Function<InetSocketAddress, CompletionStage<T>> ask) {
    CompletionStage<T> answer = ask.apply(known.get(index));
    if (left == 1) {
      return answer;
    }
    return answer.exceptionallyCompose(
        failure -> attempt(known, (index + 1) % known.size(), left - 1, ask));
  }
}
